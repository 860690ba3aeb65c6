#include "ledger/apply/sweep.h"

#include "base/cursor.h"
#include "base/require.h"
#include "ledger/governance/proposals.h"
#include "ledger/state/closed.h"
#include "ledger/state/state.h"
#include "ledger/state/stored.h"
#include "ledger/state/tree.h"
#include "ledger/tables/openings.h"
#include "ledger/tables/range.h"
#include "ledger/tables/read.h"
#include "ledger/trust/chain.h"
#include "ledger/trust/trust_list.h"

/* Entries per slice, for 5 to 10 ms. They decide what each block stores: never change them. */
enum {
    FLUSH_SLICE = 2048,
    ACCOUNTS_SLICE = 64, /* each is a search among its postings */
    REQUESTS_SLICE = 2048,
    PARTIES_SLICE = 64,
    OTHERS_SLICE = 256,
};

static void must(err e, const struct errtext *why)
{
    if (failed(e)) {
        die("state database: %s", why->text);
    }
}

struct scan {
    size_t family;
    const char *prefix;
    size_t limit;
    void (*visit)(struct ledger *l, struct bytes key, struct bytes value);
};

/* Visits the next entries from the cursor on. True: they were the last. */
static bool scan_slice(struct ledger *l, const struct scan *scan)
{
    struct buf *cursor = &l->history.cursor;
    struct kv_iter *it =
        range_open(l->kv, scan->family, bytes_text(scan->prefix), buf_bytes(cursor));
    struct bytes key;
    struct bytes value;
    buf_clear(cursor);
    for (size_t seen = 0; kv_iter_next(it, &key, &value); seen++) {
        if (seen == scan->limit) {
            buf_put_bytes(cursor, key);
            require(!cursor->overflow);
            break;
        }
        scan->visit(l, key, value);
    }
    range_close(it);
    return cursor->size == 0;
}

/* ---- the chain of trust ---- */

static void keep_record(struct ledger *l, uint64_t position, bool with_effects)
{
    struct ledger_record record;
    struct errtext why;
    struct buf value;
    buf_init(&value, ROW_BYTES_MAX);
    must(stored_record(l->kv, position, &value, &record, &why), &why);
    history_keep_record(l, &record, with_effects);
    buf_done(&value);
}

/* The record that names the trust list may be a registration, so its effects are not kept. */
static void keep_records(struct ledger *l, uint64_t height)
{
    struct errtext why;
    struct buf positions;
    uint64_t trust_list = 0;
    const err e = ledger_trust_list_record(l, height, &trust_list, &why);
    if (!err_is(e, ERR_NOT_FOUND)) {
        must(e, &why);
        keep_record(l, trust_list, false);
    }
    buf_init(&positions, ROW_BYTES_MAX);
    must(chain_block_key_changes(l, height, &positions, &why), &why);
    for (struct cursor c = cursor_of(buf_bytes(&positions)); cursor_left(&c) > 0;) {
        keep_record(l, cursor_u64(&c), true);
    }
    buf_done(&positions);
}

static void keep_block(struct ledger *l, uint64_t height)
{
    struct errtext why;
    struct buf block;
    for (uint64_t at = height - 1; at <= height; at++) {
        uint64_t size = 0;
        must(ledger_size_at(l, at, &size, &why), &why);
        history_keep_size(l, at, size);
    }
    keep_records(l, height);
    if (chain_epoch_at(l, height).height == height) {
        buf_init(&block, STORED_BLOCK_BYTES_MAX);
        must(stored_block(l->kv, height, &block, &why), &why);
        history_keep_block(l, height, buf_bytes(&block));
        buf_done(&block);
    }
}

/* One block per slice. The cursor is the height of the last one. */
static bool trust_slice(struct ledger *l)
{
    struct history *h = &l->history;
    struct cursor c = cursor_of(buf_bytes(&h->cursor));
    const uint64_t after = h->cursor.size == 0 ? h->is.deleted.height : cursor_u64(&c);
    const uint64_t height = chain_next_change(l, after);
    buf_clear(&h->cursor);
    if (height == 0 || height > h->is.cut.height) {
        return true;
    }
    keep_block(l, height);
    buf_put_u64(&h->cursor, height);
    return false;
}

/* ---- accounts ---- */

static void visit_account(struct ledger *l, struct bytes key, struct bytes value)
{
    const struct history_cut *cut = &l->history.is.cut;
    struct account_view account;
    struct errtext why;
    (void)value; /* it may lack the latest postings */
    must(account_view(l, key, &account, &why), &why);
    /* Most accounts are dormant. The state shows it, while reading a posting unpacks dozens. */
    const bool dormant = postings_all_below(&account.state, cut->posting);
    struct account_head opening = account.state.head;
    if (!dormant) {
        must(posting_head_at(&account, cut->position, &opening, &why), &why);
        require(opening.count < account.state.head.count);
    }
    if (dormant && account.state.balance == 0) {
        accounts_delete(&l->accounts, key, l->batch);
    }
    if (opening.count != account.opening.count) {
        opening_put(l->batch, l->kv, key, &opening);
    }
}

/* ---- requests ---- */

static void visit_request(struct ledger *l, struct bytes key, struct bytes value)
{
    const struct errtext why = {"a stored request entry does not decode"};
    struct request_entry entry;
    must(request_entry_decode(value, &entry), &why);
    if (!entry.pruned && entry.height <= l->history.is.cut.height) {
        entry.pruned = true;
        request_entry_put(&entry, &l->value);
        kv_batch_put(l->batch, l->kv, FAMILY_REQUESTS, key, buf_bytes(&l->value));
    }
}

static bool void_in_this_block(struct ledger *l, struct bytes key)
{
    const struct ledger_result *result = &l->apply.result;
    for (size_t i = 0; result->voids > 0 && i < result->applied_count; i++) {
        const struct ledger_applied *applied = &result->applied[i];
        void_id_key(applied->on_behalf, applied->request_id, &l->key);
        if (applied->reason != REASON_NONE && bytes_equal(buf_bytes(&l->key), key)) {
            return true;
        }
    }
    return false;
}

static void visit_void(struct ledger *l, struct bytes key, struct bytes value)
{
    const struct errtext why = {"a stored void request does not decode"};
    struct void_value entry;
    must(void_decode(value, &entry), &why);
    if (entry.height <= l->history.is.cut.height && !void_in_this_block(l, key)) {
        kv_batch_delete(l->batch, l->kv, FAMILY_VOIDS, key);
    }
}

/* ---- governance ---- */

static void visit_proposal(struct ledger *l, struct bytes key, struct bytes value)
{
    proposal_remove_ended(l, key, value, l->history.is.cut.height);
}

static void visit_grant(struct ledger *l, struct bytes key, struct bytes value)
{
    const struct history_cut *cut = &l->history.is.cut;
    (void)value; /* the block may have renewed it */
    grant_remove_ended(l, key, ledger_day(l, cut->height, cut->time_ns));
}

static void visit_closed(struct ledger *l, struct bytes key, struct bytes value)
{
    const size_t prefix = sizeof CLOSED_PREFIX - 1;
    (void)value; /* the block may have closed it again */
    closed_sweep(l, bytes_of(key.data + prefix, key.size - prefix));
}

/* ---- the ranges ---- */

/* Deletes the keys that consist of the prefix, a number below `end`, and anything. */
static void delete_numbered(struct ledger *l, size_t family, const char *prefix, uint64_t end)
{
    buf_clear(&l->key);
    buf_put_text(&l->key, prefix);
    buf_put_u64(&l->key, end);
    kv_batch_delete_range(l->batch, l->kv, family, bytes_text(prefix), buf_bytes(&l->key));
}

/* Opening computes the tree's last, partial tile from its records. */
static void keep_leaves(struct ledger *l, uint64_t size)
{
    const struct ledger_tile tile = {.index = size / TILE_WIDTH, .width = size % TILE_WIDTH};
    struct errtext why;
    struct buf leaves;
    buf_init(&leaves, (size_t)TILE_WIDTH * MERKLE_HASH_SIZE);
    must(tile.width == 0 ? err_ok() : ledger_tree_tile(l, &tile, &leaves, &why), &why);
    history_keep_leaves(l, buf_bytes(&leaves));
    buf_done(&leaves);
}

static void delete_ranges(struct ledger *l)
{
    struct ledger_history *h = &l->history.is;
    const struct history_cut *cut = &h->cut;
    require(l->accounts.written_below == cut->posting);
    keep_leaves(l, cut->position);
    history_keep_size(l, cut->height, cut->position);
    delete_numbered(l, FAMILY_BLOCKS, "", cut->height + 1);
    delete_numbered(l, FAMILY_VOIDS, "b", cut->height + 1);
    delete_numbered(l, FAMILY_META, ERASURE_PREFIX, cut->height + 1);
    kv_batch_delete_below(l->batch, l->kv, FAMILY_RECORDS, cut->position);
    kv_batch_delete_below(l->batch, l->kv, FAMILY_TRACES, cut->position);
    kv_batch_delete_below(l->batch, l->kv, FAMILY_INPUTS, cut->position);
    kv_batch_delete_below(l->batch, l->kv, FAMILY_POSTINGS, cut->posting);
    h->deleted = *cut;
    h->swept_height = l->apply.head.height;
}

/* True: the phase is complete. */
static bool phase_slice(struct ledger *l, enum history_phase phase)
{
    static const struct scan SCANS[] = {
        [HISTORY_ACCOUNTS] = {FAMILY_ACCOUNTS, "", ACCOUNTS_SLICE, visit_account},
        [HISTORY_REQUESTS] = {FAMILY_REQUESTS, "", REQUESTS_SLICE, visit_request},
        [HISTORY_VOIDS] = {FAMILY_VOIDS, "r", OTHERS_SLICE, visit_void},
        [HISTORY_PROPOSALS] = {FAMILY_META, PROPOSAL_PREFIX, OTHERS_SLICE, visit_proposal},
        [HISTORY_GRANTS] = {FAMILY_META, GRANT_PREFIX, OTHERS_SLICE, visit_grant},
        [HISTORY_PARTIES] = {FAMILY_META, CLOSED_PREFIX, PARTIES_SLICE, visit_closed},
        [HISTORY_NAMES] = {FAMILY_META, NAME_PREFIX, OTHERS_SLICE, name_conceal},
    };
    if (phase == HISTORY_TRUST) {
        return trust_slice(l);
    }
    if (phase == HISTORY_FLUSH) {
        return accounts_flush(&l->accounts, l->history.is.cut.posting, FLUSH_SLICE, l->batch);
    }
    if (phase == HISTORY_DELETE) {
        delete_ranges(l);
        return true;
    }
    return scan_slice(l, &SCANS[phase]);
}

void sweep_slice(struct ledger *l)
{
    struct ledger_history *h = &l->history.is;
    require(h->phase != HISTORY_IDLE);
    if (phase_slice(l, h->phase)) {
        require(l->history.cursor.size == 0);
        h->phase = h->phase == HISTORY_DELETE ? HISTORY_IDLE : h->phase + 1;
    }
    history_put(l);
}
