/* What proves a statement of an account complete: the material of crypto/statement.h. */
#include "base/require.h"
#include "ledger/state/record.h"
#include "ledger/state/state.h"
#include "ledger/state/stored.h"
#include "ledger/state/tree.h"
#include "ledger/tables/range.h"
#include "ledger/tables/read.h"

struct prover {
    const struct ledger *l;
    const struct ledger_prove_query *query;
    struct arena *arena;
    struct account_view account;
    struct errtext *reterr;
};

/* That posting may be the last pruned one, so the balance is taken from what followed. */
static err balance_after(struct account_view *account, uint64_t number, int64_t *ret,
                         struct errtext *reterr)
{
    struct buf value;
    struct posting_value next = {0};
    if (number == account->state.head.count) {
        *ret = account->state.balance;
        return err_ok();
    }
    buf_init(&value, ROW_BYTES_MAX);
    const err e = posting_load(account, number + 1, &value, &next, reterr);
    buf_done(&value);
    *ret = next.balance - next.quanta;
    return e;
}

err ledger_account_at(const struct ledger *l, struct bytes account, uint64_t size,
                      struct account_head *ret, int64_t *ret_balance, struct errtext *reterr)
{
    require(l != NULL);
    require(ret != NULL);
    struct account_view view;
    if (size > l->head.position) {
        return err_fail(reterr, ERR_LIMIT, "the tree has %llu records yet, not %llu",
                        (unsigned long long)l->head.position, (unsigned long long)size);
    }
    TRY(history_check_position(l, size, reterr));
    TRY(account_view(l, account, &view, reterr));
    TRY(posting_head_at(&view, size, ret, reterr));
    return ret_balance == NULL ? err_ok() : balance_after(&view, ret->count, ret_balance, reterr);
}

/* ---- one record ---- */

/* Postings first to last - 1 are of one record. */
static err postings_copy(struct prover *p, uint64_t first, uint64_t last,
                         struct statement_entry *ret)
{
    size_t count = (size_t)(last - first);
    struct account_posting *to = arena_try(p->arena, count, sizeof(*to));
    if (to == NULL) {
        return no_room(p->reterr);
    }
    struct buf value;
    buf_init(&value, ROW_BYTES_MAX);
    err e = err_ok();
    for (size_t i = 0; !failed(e) && i < count; i++) {
        struct posting_value v;
        e = posting_load(&p->account, first + i, &value, &v, p->reterr);
        if (failed(e)) {
            break;
        }
        to[i] = (struct account_posting){
            .position = v.position, .ordinal = v.ordinal, .quanta = v.quanta, .balance = v.balance};
        if (!keep(p->arena, v.counter, &to[i].counter)) {
            e = no_room(p->reterr);
        }
    }
    buf_done(&value);
    ret->postings = to;
    ret->posting_count = count;
    return e;
}

/* The way from the account's leaf to the record's accounts_root. */
static err leaf_path(const struct prover *p, const struct ledger_record *record,
                     const struct account_head *after, struct statement_entry *ret)
{
    const struct merkle_hash *leaves = (const void *)record->leaves.data;
    size_t count = record->leaves.size / MERKLE_HASH_SIZE;
    size_t index = 0;
    struct merkle_hash leaf;
    struct merkle_hash root;
    ret->salted = record->record.salted;
    if (ret->salted) {
        account_salt(record->seal.data, p->account.key, ret->salt);
    }
    account_leaf(p->account.key, after, ret->salted ? ret->salt : NULL, &leaf);
    while (index < count && memcmp(leaves[index].bytes, leaf.bytes, MERKLE_HASH_SIZE) != 0) {
        index++;
    }
    if (index < count) {
        struct merkle_hash path[MERKLE_DEPTH_MAX];
        size_t steps = merkle_path(leaves, count, index, path);
        bool whole = statement_steps(index, count, path, steps, ret->steps);
        require(whole);
        ret->step_count = steps;
        statement_climb(&leaf, ret->steps, steps, &root);
    }
    if (index == count || memcmp(root.bytes, record->record.accounts_root, sizeof(root)) != 0) {
        return err_fail(p->reterr, ERR_CORRUPT,
                        "record %llu: its accounts do not give its accounts_root",
                        (unsigned long long)record->record.position);
    }
    return err_ok();
}

static err entry_make(struct prover *p, uint64_t position, const struct account_head *after,
                      struct statement_entry *ret)
{
    struct buf value;
    struct ledger_record record;
    struct merkle_proof path;
    buf_init(&value, ROW_BYTES_MAX);
    err e = stored_record(p->l->kv, position, &value, &record, p->reterr);
    if (!failed(e)) {
        e = leaf_path(p, &record, after, ret);
    }
    if (!failed(e) && !keep(p->arena, record.bytes, &ret->record)) {
        e = no_room(p->reterr);
    }
    buf_done(&value);
    TRY(e);
    TRY(ledger_tree_inclusion(p->l, position, p->query->size, &path, p->reterr));
    memcpy(ret->path, path.hashes, path.count * sizeof(*path.hashes));
    ret->path_count = path.count;
    return err_ok();
}

/* ---- the range ---- */

/* The first posting to show: that of the last record below the range. */
static err start_of(struct prover *p, uint64_t count, uint64_t *ret)
{
    struct buf value;
    struct posting_value v = {0};
    if (p->query->number != 0) {
        *ret = p->query->number;
        return err_ok();
    }
    uint64_t first = 1;
    TRY(posting_find(&p->account, count, p->query->from, &first, p->reterr));
    if (first > p->account.opening.count + 1) {
        buf_init(&value, ROW_BYTES_MAX);
        err e = posting_load(&p->account, first - 1, &value, &v, p->reterr);
        buf_done(&value);
        TRY(e);
        TRY(posting_find(&p->account, count, v.position, &first, p->reterr));
    }
    *ret = first;
    return err_ok();
}

/* Number of the first posting after those of the record that posting `first` belongs to. They are
 * copied next, so one look at each costs no more than a search. */
static err record_end(struct prover *p, uint64_t count, uint64_t first, uint64_t *ret_end,
                      uint64_t *ret_position)
{
    struct buf value;
    struct posting_value v = {0};
    buf_init(&value, ROW_BYTES_MAX);
    err e = posting_load(&p->account, first, &value, &v, p->reterr);
    uint64_t end = first + 1;
    *ret_position = v.position;
    while (!failed(e) && end <= count) {
        e = posting_load(&p->account, end, &value, &v, p->reterr);
        if (v.position != *ret_position) {
            break;
        }
        end++;
    }
    buf_done(&value);
    *ret_end = end;
    return e;
}

static err page_make(struct prover *p, uint64_t count, uint64_t start,
                     struct ledger_account_proof *ret)
{
    uint64_t to = p->query->to == 0 ? UINT64_MAX : p->query->to;
    uint32_t limit = p->query->limit == 0 || p->query->limit > LEDGER_PROVED_RECORDS
                         ? LEDGER_PROVED_RECORDS
                         : p->query->limit;
    ret->entries = arena_try(p->arena, limit, sizeof(*ret->entries));
    if (ret->entries == NULL) {
        return no_room(p->reterr);
    }
    uint64_t at = start;
    while (at <= count && !ret->closed && ret->count < limit &&
           at - start < LEDGER_PROVED_POSTINGS) {
        uint64_t end = 0;
        uint64_t position = 0;
        struct account_head after;
        struct statement_entry *entry = &ret->entries[ret->count];
        *entry = (struct statement_entry){0};
        TRY(record_end(p, count, at, &end, &position));
        TRY(posting_head(&p->account, end - 1, &after, p->reterr));
        TRY(entry_make(p, position, &after, entry));
        TRY(postings_copy(p, at, end, entry));
        ret->closed = position >= to;
        ret->count++;
        at = end;
    }
    ret->next = at <= count && !ret->closed ? at : 0;
    return err_ok();
}

/* Finds the account, the range and the place in it. */
static err page_find(struct prover *p, struct ledger_account_proof *proof, uint64_t *ret_start)
{
    const struct ledger_prove_query *query = p->query;
    struct ledger_balance balance;
    if (query->to != 0 && query->from > query->to) {
        return err_fail(p->reterr, ERR_INVALID, "the range ends before it begins");
    }
    TRY(statement_check_bounds(p->l, query->from, query->to, p->reterr));
    proof->view = arena_try(p->arena, 1, sizeof(*proof->view));
    if (proof->view == NULL) {
        return no_room(p->reterr);
    }
    TRY(ledger_query_balance(p->l, &query->place, p->arena, &balance, p->reterr));
    TRY(account_view(p->l, balance.key, &p->account, p->reterr));
    proof->account = balance.key;
    TRY(ledger_account_at(p->l, balance.key, query->size, &proof->after, &proof->balance,
                          p->reterr));
    proof->dormant = proof->after.count > 0 && proof->after.count == p->account.opening.count;
    TRY(start_of(p, proof->after.count, ret_start));
    if (*ret_start == 0 || *ret_start > proof->after.count + 1) {
        return err_fail(p->reterr, ERR_INVALID, "page token: not one of this list");
    }
    return posting_head(&p->account, *ret_start - 1, &proof->before, p->reterr);
}

err ledger_prove_account(const struct ledger *l, const struct ledger_prove_query *query,
                         struct arena *a, struct ledger_account_proof *ret, struct errtext *reterr)
{
    require(l != NULL);
    require(ret != NULL);
    struct prover p = {.l = l, .query = query, .arena = a, .reterr = reterr};
    struct ledger_account_proof proof = {0};
    uint64_t start = query->number;
    if (query->on == NULL) {
        TRY(page_find(&p, &proof, &start));
    } else {
        proof = *query->on;
        proof.count = 0;
        p.account = *proof.view;
        p.account.kv = l->kv;
    }
    const struct kv_range all = {.family = FAMILY_POSTINGS, .fill_cache = true};
    p.account.it = kv_iter_open(l->kv, &all);
    err e = page_make(&p, proof.after.count, start, &proof);
    TRY(iter_end(p.account.it, e, reterr));
    p.account.it = NULL;
    *proof.view = p.account;
    *ret = proof;
    return err_ok();
}
