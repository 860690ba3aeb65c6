/* Reads of the last finished block: of the database and of accounts as that block left them, never
 * of what the block being applied holds in memory. */
#include "base/cursor.h"
#include "base/require.h"
#include "ledger/query/pages.h"
#include "ledger/state/record.h"
#include "ledger/state/state.h"
#include "ledger/tables/openings.h"
#include "ledger/tables/range.h"
#include "ledger/tables/read.h"

enum { RECORDS_SCANNED_MAX = 250 }; /* of one filtered page: some 0.5 ms */
enum { STATEMENT_BOUNDS = 4 };

static bool keep_amount(struct arena *a, struct rules_measure measure, int64_t quanta,
                        struct bytes *ret)
{
    struct buf text;
    buf_init(&text, 256);
    rules_amount_print(measure, quanta, &text);
    bool kept = keep(a, buf_bytes(&text), ret);
    buf_done(&text);
    return kept;
}

static err contract_of(const struct ledger *l, struct bytes name,
                       const struct ledger_contract **ret, struct errtext *reterr)
{
    *ret = contracts_find(&l->contracts, name, 0, next_height(l));
    if (*ret == NULL) {
        return err_fail(reterr, ERR_NOT_FOUND, "contract: '%.*s' is not known",
                        (int)(name.size < 64 ? name.size : 64), (const char *)name.data);
    }
    return err_ok();
}

/* ---- requests ---- */

static err void_find(const struct ledger *l, const struct ledger_request_id *request,
                     struct ledger_request_state *ret, struct errtext *reterr)
{
    struct buf key;
    struct buf value;
    buf_init(&key, ROW_BYTES_MAX);
    buf_init(&value, 256);
    void_id_key(request->party, request->id, &key);
    err e = kv_get(l->kv, FAMILY_VOIDS, buf_bytes(&key), &value, reterr);
    struct void_value v = {0};
    if (!failed(e) && failed(void_decode(buf_bytes(&value), &v))) {
        e = err_fail(reterr, ERR_CORRUPT, "a stored void request does not decode");
    }
    buf_done(&key);
    buf_done(&value);
    if (err_is(e, ERR_NOT_FOUND)) {
        *ret = (struct ledger_request_state){.found = LEDGER_FOUND_NOTHING};
        return err_ok();
    }
    TRY(e);
    *ret = (struct ledger_request_state){
        .found = LEDGER_FOUND_VOID, .reason = v.reason, .height = v.height};
    memcpy(ret->request_hash, v.request_hash, sizeof(ret->request_hash));
    return err_ok();
}

err ledger_query_request(const struct ledger *l, const struct ledger_request_id *request,
                         struct arena *a, struct ledger_request_state *ret, struct errtext *reterr)
{
    require(l != NULL);
    require(ret != NULL);
    struct request_entry entry = {0};
    err e = request_entry_load(l, request, &entry, reterr);
    if (err_is(e, ERR_NOT_FOUND)) {
        return void_find(l, request, ret, reterr);
    }
    TRY(e);
    struct ledger_answer answer;
    TRY(answer_load(l, &entry, a, &answer, reterr));
    *ret = (struct ledger_request_state){.found = LEDGER_FOUND_ANSWER, .answer = answer};
    return err_ok();
}

/* ---- accounts ---- */

static err account_find(const struct ledger *l, const struct ledger_place *place, struct buf *key,
                        struct rules_measure *ret_measure, struct errtext *reterr)
{
    const struct ledger_contract *contract = NULL;
    TRY(contract_of(l, place->contract, &contract, reterr));
    size_t family = 0;
    TRY(rules_account_key(contract->program, place->place, key, &family, reterr));
    *ret_measure = rules_program_family(contract->program, family)->measure;
    return err_ok();
}

err account_view(const struct ledger *l, struct bytes key, struct account_view *ret,
                 struct errtext *reterr)
{
    *ret = (struct account_view){.kv = l->kv, .key = key};
    if (ledger_history(l)->cut.height > 0) {
        TRY(opening_read(l->kv, key, &ret->opening, reterr));
    }
    return accounts_read(&l->accounts, key, &ret->state, reterr);
}

err statement_check_bounds(const struct ledger *l, uint64_t from_position, uint64_t to_position,
                           struct errtext *reterr)
{
    TRY(from_position == 0 ? err_ok() : history_check_position(l, from_position, reterr));
    return to_position == 0 ? err_ok() : history_check_position(l, to_position - 1, reterr);
}

static err statement_check_times(const struct ledger *l, const struct ledger_statement_query *q,
                                 struct errtext *reterr)
{
    const struct history_cut *cut = &ledger_history(l)->cut;
    const bool pruned = (q->from_time_ns != 0 && q->from_time_ns <= cut->time_ns) ||
                        (q->until_time_ns != 0 && q->until_time_ns <= cut->time_ns);
    return pruned ? history_refuse(cut, "block", cut->height, reterr) : err_ok();
}

static err balance_keep(const struct account_view *account, struct rules_measure measure,
                        struct arena *a, struct ledger_balance *ret)
{
    const struct account_state *state = &account->state;
    struct ledger_balance b = {.quanta = state->balance, .postings = state->head.count};
    memcpy(b.chain, state->head.chain, sizeof(b.chain));
    if (!keep(a, account->key, &b.key) || !keep(a, bytes_text(measure.unit), &b.measure) ||
        !keep_amount(a, measure, state->balance, &b.amount)) {
        return (err){ERR_LIMIT};
    }
    *ret = b;
    return err_ok();
}

err ledger_query_balance(const struct ledger *l, const struct ledger_place *place, struct arena *a,
                         struct ledger_balance *ret, struct errtext *reterr)
{
    require(l != NULL);
    require(ret != NULL);
    struct buf key;
    buf_init(&key, ROW_BYTES_MAX);
    struct rules_measure measure;
    err e = account_find(l, place, &key, &measure, reterr);
    if (!failed(e)) {
        struct account_view account;
        e = account_view(l, buf_bytes(&key), &account, NULL);
        if (!failed(e)) {
            e = balance_keep(&account, measure, a, ret);
        }
        if (failed(e)) {
            (void)err_fail(reterr, e.code, "the account cannot be read");
        }
    }
    buf_done(&key);
    return e;
}

/* ---- statements ---- */

struct statement_scan {
    const struct rules_program *program;
    struct rules_measure measure;
    struct arena *arena;
    bool newest_first;
};

static err posting_keep(const struct statement_scan *scan, const struct posting_value *v,
                        uint64_t number, struct ledger_posting *ret)
{
    struct buf counter;
    buf_init(&counter, ROW_BYTES_MAX);
    size_t family = 0;
    err e = rules_account_print(scan->program, v->counter, &counter, &family);
    struct ledger_posting p = {
        .number = number,
        .position = v->position,
        .ordinal = v->ordinal,
        .time_ns = v->time_ns,
        .quanta = v->quanta,
        .balance = v->balance,
    };
    if (!failed(e) && (!keep(scan->arena, buf_bytes(&counter), &p.counter) ||
                       !keep(scan->arena, v->clause, &p.clause) ||
                       !keep_amount(scan->arena, scan->measure, v->quanta, &p.amount) ||
                       !keep_amount(scan->arena, scan->measure, v->balance, &p.balance_amount))) {
        e = (err){ERR_LIMIT};
    }
    buf_clear(&counter);
    if (!failed(e) && rules_account_exact(scan->program, family, v->counter, p.counter, &counter) &&
        !keep(scan->arena, buf_bytes(&counter), &p.counter_place)) {
        e = (err){ERR_LIMIT};
    }
    buf_done(&counter);
    TRY(e);
    *ret = p;
    return err_ok();
}

/* From the newest posting of the page to its oldest: each is linked to the one before it. */
static err postings_read(const struct statement_scan *scan, struct account_view *account,
                         size_t count, struct ledger_statement *s)
{
    struct buf value;
    struct errtext why;
    const struct kv_range all = {.family = FAMILY_POSTINGS, .fill_cache = true};
    buf_init(&value, ROW_BYTES_MAX);
    account->it = kv_iter_open(account->kv, &all);
    err e = err_ok();
    for (; !failed(e) && count > 0 && s->left > 0; count--) {
        struct posting_value v;
        uint64_t number = s->first + s->left - 1;
        e = posting_load(account, number, &value, &v, NULL);
        if (!failed(e)) {
            const size_t at = scan->newest_first ? s->count - s->left : s->left - 1;
            e = posting_keep(scan, &v, number, &s->postings[at]);
            s->left--;
        }
    }
    err closed = kv_iter_close(account->it, &why);
    account->it = NULL;
    buf_done(&value);
    return failed(e) ? e : closed;
}

/* A token is the number of the next posting. One of a list that goes backwards has a byte more, so
 * that no node reads it the other way. */
static err token_read(const struct ledger_statement_query *query, struct ledger_statement *s)
{
    struct cursor c = cursor_of(query->token);
    const uint64_t number = cursor_u64(&c);
    const bool marked = !query->newest_first || cursor_u8(&c) == '-';
    if (!cursor_done(&c) || !marked || number == 0) {
        return (err){ERR_INVALID};
    }
    if (!query->newest_first) {
        s->first = number;
    } else if (number < s->end) {
        s->end = number + 1;
    } else {
        return (err){ERR_AGAIN};
    }
    return err_ok();
}

static bool token_keep(struct arena *a, uint64_t number, bool newest_first, struct bytes *ret)
{
    struct buf token;
    buf_init(&token, 9);
    buf_put_u64(&token, number);
    buf_put_text(&token, newest_first ? "-" : "");
    const bool kept = keep(a, buf_bytes(&token), ret);
    buf_done(&token);
    return kept;
}

/* Narrows the statement by one more of its bounds: among ten million postings a search takes some
 * 5 ms. A token stands for the bounds at its end of the list. */
static err bound_find(const struct ledger_statement_query *q, struct ledger_statement *s)
{
    const bool has_first = q->token.size > 0 && !q->newest_first;
    const bool has_end = q->token.size > 0 && q->newest_first;
    const uint64_t bounds[STATEMENT_BOUNDS] = {
        has_end ? 0 : q->to_position, has_end ? 0 : q->until_time_ns,
        has_first ? 0 : q->from_position, has_first ? 0 : q->from_time_ns};
    for (bool searched = false; s->bounds < STATEMENT_BOUNDS; s->bounds++) {
        const uint64_t bound = bounds[s->bounds];
        uint64_t found = 0;
        if (bound == 0) {
            continue;
        }
        if (searched) {
            break;
        }
        searched = true;
        TRY(s->bounds % 2 == 0 ? posting_find(s->account, s->end - 1, bound, &found, NULL)
                               : posting_find_time(s->account, s->end - 1, bound, &found, NULL));
        if (s->bounds < 2) {
            s->end = found;
        } else if (found > s->first) {
            s->first = found;
        }
    }
    return err_ok();
}

/* Which postings the page has, once all bounds are found. */
static err statement_range(const struct ledger_statement_query *query, struct arena *a,
                           struct ledger_statement *s)
{
    TRY(bound_find(query, s));
    if (s->bounds < STATEMENT_BOUNDS || s->first >= s->end) {
        return err_ok();
    }
    const uint32_t limit = page_limit(query->limit);
    const bool more = s->end - s->first > limit;
    s->count = s->left = more ? limit : (size_t)(s->end - s->first);
    s->first = query->newest_first ? s->end - s->count : s->first;
    s->postings = arena_try(a, s->count, sizeof(*s->postings));
    const uint64_t next = query->newest_first ? s->first - 1 : s->first + s->count;
    return s->postings == NULL || (more && !token_keep(a, next, query->newest_first, &s->token))
               ? (err){ERR_LIMIT}
               : err_ok();
}

static err statement_fail(err e, struct errtext *reterr)
{
    const char *why = err_is(e, ERR_INVALID)  ? "page token: not one of this list"
                      : err_is(e, ERR_AGAIN)  ? "page token: this node has not that posting yet"
                      : err_is(e, ERR_PRUNED) ? "these postings were pruned meanwhile; start again"
                                              : "the statement cannot be read";
    return failed(e) ? err_fail(reterr, e.code, "%s", why) : e;
}

err ledger_query_statement_begin(const struct ledger *l, const struct ledger_statement_query *query,
                                 struct arena *a, struct ledger_statement *ret,
                                 struct errtext *reterr)
{
    require(l != NULL);
    require(ret != NULL);
    struct buf key;
    struct rules_measure measure;
    struct ledger_statement s = {.account = arena_try(a, 1, sizeof(*s.account))};
    if (s.account == NULL) {
        return no_room(reterr);
    }
    TRY(statement_check_bounds(l, query->from_position, query->to_position, reterr));
    TRY(statement_check_times(l, query, reterr));
    buf_init(&key, ROW_BYTES_MAX);
    err e = account_find(l, &query->place, &key, &measure, reterr);
    if (!failed(e)) {
        e = account_view(l, buf_bytes(&key), s.account, NULL);
        e = failed(e) ? e : balance_keep(s.account, measure, a, &s.balance);
        s.account->key = s.balance.key;
        s.pruned = s.account->opening.count;
        s.first = s.pruned + 1;
        s.end = s.balance.postings + 1;
        e = failed(e) || query->token.size == 0 ? e : token_read(query, &s);
        e = statement_fail(failed(e) ? e : statement_range(query, a, &s), reterr);
    }
    buf_done(&key);
    TRY(e);
    *ret = s;
    return err_ok();
}

err ledger_query_statement_more(const struct ledger *l, const struct ledger_statement_query *query,
                                size_t count, struct arena *a, struct ledger_statement *statement,
                                bool *ret_more, struct errtext *reterr)
{
    require(l != NULL);
    require(statement != NULL);
    const struct ledger_contract *contract = NULL;
    struct statement_scan scan = {.arena = a, .newest_first = query->newest_first};
    struct buf key;
    buf_init(&key, ROW_BYTES_MAX);
    err e = account_find(l, &query->place, &key, &scan.measure, reterr);
    buf_done(&key);
    TRY(e);
    TRY(contract_of(l, query->place.contract, &contract, reterr));
    scan.program = contract->program;
    statement->account->kv = l->kv;
    if (ledger_history(l)->cut.height > 0) { /* a sweep may have come by since the last call */
        TRY(opening_read(l->kv, statement->account->key, &statement->account->opening, reterr));
    }
    if (statement->bounds < STATEMENT_BOUNDS) {
        *ret_more = true;
        return statement_fail(statement_range(query, a, statement), reterr);
    }
    e = statement->left > 0 ? postings_read(&scan, statement->account, count, statement) : err_ok();
    *ret_more = statement->left > 0;
    return statement_fail(e, reterr);
}

err ledger_query_statement(const struct ledger *l, const struct ledger_statement_query *query,
                           struct arena *a, struct ledger_statement *ret, struct errtext *reterr)
{
    TRY(ledger_query_statement_begin(l, query, a, ret, reterr));
    for (bool more = true; more;) {
        TRY(ledger_query_statement_more(l, query, SIZE_MAX, a, ret, &more, reterr));
    }
    return err_ok();
}

/* ---- records and blocks ---- */

/* Whether it is a record of another contract than the one that is asked for. */
static bool is_others(struct bytes contract, struct bytes value, struct ledger_record *ret)
{
    return contract.size > 0 && !failed(record_read(value, ret)) &&
           !bytes_equal(contract, ret->record.contract);
}

err ledger_query_records(const struct ledger *l, const struct ledger_records_query *query,
                         struct arena *a, struct ledger_records *ret, struct errtext *reterr)
{
    require(l != NULL);
    require(ret != NULL);
    TRY(history_check_position(l, query->from, reterr));
    uint32_t limit = page_limit(query->limit);
    struct ledger_records found = {.next = query->from};
    found.records = arena_try(a, limit, sizeof(*found.records));
    if (found.records == NULL) {
        return no_room(reterr);
    }
    struct buf first;
    buf_init(&first, 8);
    buf_put_u64(&first, query->from);
    struct kv_range range = {.family = FAMILY_RECORDS, .lower = buf_bytes(&first)};
    struct kv_iter *it = kv_iter_open(l->kv, &range);
    buf_done(&first);
    struct bytes key;
    struct bytes value;
    size_t bytes = 0;
    err e = err_ok();
    for (uint32_t scanned = 0;
         !failed(e) && found.count < limit && bytes < RECORDS_ANSWER_BYTES_MAX &&
         scanned < RECORDS_SCANNED_MAX && kv_iter_next(it, &key, &value);
         scanned++) {
        struct ledger_record *record = &found.records[found.count];
        struct bytes kept;
        if (is_others(query->contract, value, record)) {
            found.next = record->record.position + 1;
        } else if (!keep(a, value, &kept)) {
            e = found.count == 0 ? no_room(reterr) : err_ok();
            break;
        } else if (failed(record_read(kept, record))) {
            e = err_fail(reterr, ERR_CORRUPT, "a stored record does not decode");
        } else {
            found.next = record->record.position + 1;
            found.count++;
            bytes += value.size;
        }
    }
    TRY(iter_end(it, e, reterr));
    *ret = found;
    return err_ok();
}

err ledger_query_block(const struct ledger *l, uint64_t height, struct buf *ret,
                       struct errtext *reterr)
{
    require(l != NULL);
    require(ret != NULL);
    TRY(history_check_height(l, height, reterr));
    struct buf key;
    buf_init(&key, 8);
    buf_put_u64(&key, height);
    buf_clear(ret);
    err e = kv_get(l->kv, FAMILY_BLOCKS, buf_bytes(&key), ret, reterr);
    buf_done(&key);
    if (err_is(e, ERR_NOT_FOUND)) {
        return err_fail(reterr, e.code, "there is no block %llu", (unsigned long long)height);
    }
    return e;
}

err ledger_query_voids(const struct ledger *l, uint64_t height, struct arena *a,
                       struct ledger_voids *ret, struct errtext *reterr)
{
    require(l != NULL);
    require(ret != NULL);
    TRY(history_check_height(l, height, reterr));
    struct ledger_voids found = {.voids = arena_try(a, EVENTS_MAX, sizeof(struct ledger_void))};
    if (found.voids == NULL) {
        return no_room(reterr);
    }
    struct buf prefix;
    buf_init(&prefix, 16);
    buf_put_u8(&prefix, 'b');
    buf_put_u64(&prefix, height);
    struct kv_iter *it = range_open(l->kv, FAMILY_VOIDS, buf_bytes(&prefix), bytes_of(NULL, 0));
    buf_done(&prefix);
    struct bytes key;
    struct bytes value;
    err e = err_ok();
    while (!failed(e) && found.count < EVENTS_MAX && kv_iter_next(it, &key, &value)) {
        struct void_value v;
        struct cursor c = cursor_of(key);
        (void)cursor_bytes(&c, 9);
        struct ledger_void *to = &found.voids[found.count];
        to->index = cursor_u32(&c);
        if (!cursor_done(&c) || failed(void_decode(value, &v))) {
            e = err_fail(reterr, ERR_CORRUPT, "a stored void request does not decode");
            continue;
        }
        to->reason = v.reason;
        memcpy(to->request_hash, v.request_hash, sizeof(to->request_hash));
        found.count++;
    }
    TRY(iter_end(it, e, reterr));
    *ret = found;
    return err_ok();
}
