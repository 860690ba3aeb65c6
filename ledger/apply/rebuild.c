#include "ledger/apply/rebuild.h"

#include <stdlib.h>
#include <string.h>

#include "base/cursor.h"
#include "base/mem.h"
#include "base/require.h"
#include "ledger/state/row_entries.h"
#include "ledger/state/state.h"
#include "ledger/state/stored.h"
#include "ledger/tables/families.h"
#include "ledger/tables/read.h"

/* ---- blocks ---- */

/* verdicts[i]: envelope i was recorded, so its signatures hold. Those of void ones are verified
 * again, since that may be why. */
static err verdicts_read(struct kv *from, uint64_t height, bool verdicts[EVENTS_MAX],
                         struct errtext *reterr)
{
    struct kv_prefix_room room;
    struct bytes key;
    struct bytes value;
    struct buf prefix;
    err e = err_ok();
    memset(verdicts, true, EVENTS_MAX * sizeof(*verdicts));
    buf_init(&prefix, 1 + sizeof(height));
    buf_put_u8(&prefix, 'b');
    buf_put_u64(&prefix, height);
    const struct kv_range range = kv_range_prefix(FAMILY_VOIDS, buf_bytes(&prefix), &room);
    struct kv_iter *it = kv_iter_open(from, &range);
    while (!failed(e) && kv_iter_next(it, &key, &value)) {
        struct cursor c = cursor_of(key);
        (void)cursor_bytes(&c, prefix.size);
        uint32_t index = cursor_u32(&c);
        if (!cursor_done(&c) || index >= EVENTS_MAX) {
            e = err_fail(reterr, ERR_CORRUPT, "a stored void request does not decode");
        } else {
            verdicts[index] = false;
        }
    }
    buf_done(&prefix);
    return iter_end(it, e, reterr);
}

static err block_apply(struct ledger *l, const struct ledger_input *input, struct errtext *reterr)
{
    struct errtext why;
    TRY(ledger_level_check(l, reterr));
    if (failed(ledger_apply_begin(l, input, &why))) {
        return err_fail(reterr, ERR_CORRUPT, "block %llu of the state is none: %.300s",
                        (unsigned long long)next_height(l), why.text);
    }
    while (!ledger_apply_step(l, EVENTS_MAX)) {
    }
    return ledger_apply_finish(l) != NULL
               ? err_ok()
               : err_fail(reterr, ERR_FULL, "the new state cannot be written: %s",
                          ledger_failure(l));
}

static err blocks_apply(struct kv *from, struct ledger *l, const struct ledger_head *until,
                        const struct rebuild_progress *watch, struct errtext *reterr)
{
    struct buf block;
    bool *verdicts = mem_new(EVENTS_MAX, sizeof(*verdicts));
    err e = err_ok();
    buf_init(&block, STORED_BLOCK_BYTES_MAX);
    while (!failed(e) && l->head.height < until->height) {
        const uint64_t height = next_height(l);
        e = stored_block(from, height, &block, reterr);
        if (!failed(e)) {
            e = verdicts_read(from, height, verdicts, reterr);
        }
        if (!failed(e)) {
            /* The true index comes with rebuild_carry. */
            const struct ledger_input input = {l->applied_index + 1, buf_bytes(&block), verdicts,
                                               .stored = true};
            e = block_apply(l, &input, reterr);
        }
        if (!failed(e) && !watch->go_on(watch->ctx, l->head.log_bytes, until->log_bytes)) {
            e = err_fail(reterr, ERR_AGAIN, "stopped at block %llu", (unsigned long long)height);
        }
    }
    buf_done(&block);
    free(verdicts);
    return e;
}

/* Whether both have the same block there; NOT_FOUND: one of them has none. */
static err blocks_equal(struct kv *a, struct kv *b, uint64_t height, bool *ret,
                        struct errtext *reterr)
{
    struct buf x;
    struct buf y;
    buf_init(&x, STORED_BLOCK_BYTES_MAX);
    buf_init(&y, STORED_BLOCK_BYTES_MAX);
    err e = stored_block(a, height, &x, reterr);
    if (!failed(e)) {
        e = stored_block(b, height, &y, reterr);
    }
    *ret = block_same(buf_bytes(&x), buf_bytes(&y));
    buf_done(&x);
    buf_done(&y);
    return e;
}

/* Whether what was made is a beginning of the same blocks. */
static err check_begun(struct kv *from, const struct ledger *l, struct errtext *reterr)
{
    bool same = true;
    err e =
        l->head.height == 0 ? err_ok() : blocks_equal(from, l->kv, l->head.height, &same, reterr);
    if (err_is(e, ERR_NOT_FOUND) || (!failed(e) && !same)) {
        return err_fail(reterr, ERR_CONFLICT, "the state was made again from other blocks");
    }
    return e;
}

err rebuild_apply(struct kv *from, struct kv *to, const struct ledger_options *options,
                  const struct rebuild_progress *watch, struct errtext *reterr)
{
    require(from != NULL);
    require(to != NULL);
    struct ledger *l = NULL;
    struct ledger_head until;
    struct buf genesis;
    uint64_t applied = 0;
    TRY(head_read(from, &until, &applied, reterr));
    buf_init(&genesis, GENESIS_BYTES_MAX);
    err e = stored_genesis(from, &genesis, reterr);
    if (!failed(e)) {
        e = ledger_open(to, buf_bytes(&genesis), options, &l, reterr);
    }
    buf_done(&genesis);
    TRY(e);
    e = check_begun(from, l, reterr);
    if (!failed(e)) {
        e = row_index_enable(l, reterr);
    }
    if (!failed(e)) {
        e = blocks_apply(from, l, &until, watch, reterr);
    }
    ledger_close(l);
    return e;
}

/* ---- the rest ---- */

err rebuild_compare(struct kv *from, struct kv *to, struct errtext *reterr)
{
    struct stored_difference difference;
    TRY(stored_compare(from, to, &difference, reterr));
    return difference.is ? err_fail(reterr, ERR_CONFLICT,
                                    "the state made again from its blocks is another one: %s",
                                    difference.text)
                         : err_ok();
}

/* Everything of `to` in the family goes, everything of `from` comes. Each state keeps its own
 * row index. */
static err family_copy(struct kv *from, struct kv *to, size_t family, struct kv_batch *b,
                       struct errtext *reterr)
{
    static const uint8_t LAST = 0xff; /* above all keys: they are words or numbers */
    const struct bytes end =
        family == FAMILY_LOCAL ? bytes_text(ROW_INDEX_KEY) : bytes_of(&LAST, 1);
    const struct kv_range all = {.family = family, .upper = end};
    struct bytes key;
    struct bytes value;
    kv_batch_delete_range(b, to, family, bytes_of(&LAST, 0), end);
    struct kv_iter *it = kv_iter_open(from, &all);
    while (kv_iter_next(it, &key, &value)) {
        kv_batch_put(b, to, family, key, value);
    }
    return kv_iter_close(it, reterr);
}

/* Their digests cover all records, and the roots the tree over them. */
static err heads_agree(struct kv *from, struct kv *to, struct errtext *reterr)
{
    struct ledger_head x;
    struct ledger_head y;
    uint64_t applied = 0;
    TRY(head_read(from, &x, &applied, reterr));
    TRY(head_read(to, &y, &applied, reterr));
    bool same = x.height == y.height && memcmp(x.block_hash, y.block_hash, 32) == 0 &&
                memcmp(x.digest, y.digest, 32) == 0 && memcmp(x.root, y.root, 32) == 0;
    return same ? err_ok()
                : err_fail(reterr, ERR_CONFLICT,
                           "the state made again from its blocks has another head at height %llu",
                           (unsigned long long)x.height);
}

err rebuild_carry(struct kv *from, struct kv *to, struct errtext *reterr)
{
    TRY(heads_agree(from, to, reterr));
    struct kv_batch *b = kv_batch_new();
    err e = family_copy(from, to, FAMILY_LOCAL, b, reterr);
    if (!failed(e)) {
        e = family_copy(from, to, FAMILY_HEADS, b, reterr);
    }
    if (!failed(e)) {
        e = kv_commit(to, b, true, reterr);
    }
    kv_batch_free(b);
    return e;
}

err rebuild_carry_heads(struct kv *from, struct kv *to, struct errtext *reterr)
{
    struct kv_batch *b = kv_batch_new();
    err e = family_copy(from, to, FAMILY_HEADS, b, reterr);
    if (!failed(e)) {
        e = kv_commit(to, b, true, reterr);
    }
    kv_batch_free(b);
    return e;
}

err rebuild_position(struct kv *kv, uint64_t *ret_height, uint64_t *ret_applied,
                     struct errtext *reterr)
{
    struct ledger_head head;
    TRY(head_read(kv, &head, ret_applied, reterr));
    *ret_height = head.height;
    return err_ok();
}
