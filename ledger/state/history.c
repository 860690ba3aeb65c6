#include "ledger/state/history.h"

#include <inttypes.h>

#include "base/cursor.h"
#include "base/require.h"
#include "ledger/state/state.h"
#include "ledger/state/stored.h"
#include "ledger/state/tree.h"
#include "rules/model/civil.h"

#define HISTORY_KEY "history"
#define SIZE_PREFIX "kept/size/"
#define RECORD_PREFIX "kept/record/"
#define BLOCK_PREFIX "kept/block/"
#define LEAVES_KEY "kept/leaves"
#define DAY_NS (UINT64_C(86400) * 1000000000)

enum { HISTORY_VERSION = 1, KEY_BYTES_MAX = 32 };

const struct ledger_history *ledger_history(const struct ledger *l)
{
    require(l != NULL);
    return &l->history.is;
}

uint64_t ledger_history_days(const struct ledger *l)
{
    require(l != NULL);
    return l->settings.now[SETTING_HISTORY_DAYS].number;
}

const char *history_phase_name(enum history_phase phase)
{
    static const char *const NAMES[] = {"idle",     "trust", "flush",     "accounts",
                                        "requests", "voids", "proposals", "grants",
                                        "parties",  "names", "delete",    "holds"};
    static_assert(sizeof NAMES / sizeof *NAMES == HISTORY_HOLDS + 1, "each phase has a name");
    require(phase <= HISTORY_HOLDS);
    return NAMES[phase];
}

/* ---- refusals ---- */

err history_refuse(const struct history_cut *cut, const char *what, uint64_t number,
                   struct errtext *reterr)
{
    char day[11];
    rules_day_print((int32_t)(cut->time_ns / DAY_NS), day);
    return err_fail(reterr, ERR_PRUNED,
                    "%s %" PRIu64 " was pruned with the history up to %s (UTC); the oldest record "
                    "is %" PRIu64 ", in block %" PRIu64 " or later",
                    what, number, day, cut->position, cut->height + 1);
}

err history_check_position(const struct ledger *l, uint64_t position, struct errtext *reterr)
{
    const struct history_cut *cut = &ledger_history(l)->cut;
    return position < cut->position ? history_refuse(cut, "record", position, reterr) : err_ok();
}

err history_check_height(const struct ledger *l, uint64_t height, struct errtext *reterr)
{
    const struct history_cut *cut = &ledger_history(l)->cut;
    return height > 0 && height <= cut->height ? history_refuse(cut, "block", height, reterr)
                                               : err_ok();
}

/* ---- finding a cut ---- */

static err block_time(struct kv *kv, uint64_t height, uint64_t *ret, struct errtext *reterr)
{
    struct block *block = NULL;
    struct buf wire;
    struct arena a;
    buf_init(&wire, STORED_BLOCK_BYTES_MAX);
    arena_init(&a, BLOCK_ARENA_MAX + ARENA_SLACK);
    err e = stored_block(kv, height, &wire, reterr);
    e = failed(e) ? e : block_decode_stored(buf_bytes(&wire), &a, &block, reterr);
    if (!failed(e)) {
        *ret = block->time_ns;
    }
    arena_done(&a);
    buf_done(&wire);
    return e;
}

static err digest_after(struct kv *kv, uint64_t position, uint8_t ret[32], struct errtext *reterr)
{
    struct ledger_record last;
    struct buf value;
    buf_init(&value, ROW_BYTES_MAX);
    const err e = stored_record(kv, position, &value, &last, reterr);
    if (!failed(e)) {
        memcpy(ret, last.record.digest, sizeof last.record.digest);
    }
    buf_done(&value);
    return e;
}

err history_cut_after(const struct ledger *l, uint64_t height, struct history_cut *ret,
                      struct errtext *reterr)
{
    const struct history_cut *deleted = &ledger_history(l)->deleted;
    require(height > deleted->height && height <= l->head.height);
    *ret = *deleted;
    ret->height = height;
    TRY(block_time(l->kv, height, &ret->time_ns, reterr));
    TRY(ledger_size_at(l, height, &ret->position, reterr));
    if (ret->position == deleted->position) {
        return err_ok(); /* only empty blocks lie between them */
    }
    TRY(digest_after(l->kv, ret->position - 1, ret->digest, reterr));
    return postings_below(l->kv, ret->position, &ret->posting, reterr);
}

err history_cut_before(const struct ledger *l, uint64_t time_ns, struct history_cut *ret,
                       struct errtext *reterr)
{
    *ret = ledger_history(l)->cut;
    uint64_t earlier = ret->height;
    for (uint64_t later = l->head.height; earlier + 1 < later;) {
        const uint64_t middle = earlier + (later - earlier) / 2;
        uint64_t middle_ns = 0;
        TRY(block_time(l->kv, middle, &middle_ns, reterr));
        *(middle_ns < time_ns ? &earlier : &later) = middle;
    }
    return earlier == ret->height ? err_ok() : history_cut_after(l, earlier, ret, reterr);
}

/* ---- stored forms ---- */

/* Reads an entry into `value`, and sets the cursor behind its version. */
static err entry_read(struct kv *kv, struct bytes key, struct buf *value, struct cursor *ret,
                      struct errtext *reterr)
{
    TRY(kv_get(kv, FAMILY_META, key, value, reterr));
    *ret = cursor_of(buf_bytes(value));
    if (cursor_u8(ret) != HISTORY_VERSION) {
        cursor_fail(ret);
    }
    return err_ok();
}

static err entry_end(const struct cursor *c, struct errtext *reterr)
{
    return cursor_done(c)
               ? err_ok()
               : err_fail(reterr, ERR_CORRUPT, "an entry of the history does not decode");
}

static struct bytes numbered_key(struct buf *key, const char *prefix, uint64_t number)
{
    buf_clear(key);
    buf_put_text(key, prefix);
    buf_put_u64(key, number);
    return buf_bytes(key);
}

static err numbered_read(struct kv *kv, const char *prefix, uint64_t number, struct buf *value,
                         struct cursor *ret, struct errtext *reterr)
{
    struct buf key;
    buf_init(&key, KEY_BYTES_MAX);
    const err e = entry_read(kv, numbered_key(&key, prefix, number), value, ret, reterr);
    buf_done(&key);
    return e;
}

static struct buf *value_begin(struct ledger *l)
{
    buf_clear(&l->value);
    buf_put_u8(&l->value, HISTORY_VERSION);
    return &l->value;
}

static void value_put(struct ledger *l, struct bytes key)
{
    require(!l->value.overflow);
    kv_batch_put(l->batch, l->kv, FAMILY_META, key, buf_bytes(&l->value));
}

static void cut_encode(const struct history_cut *cut, struct buf *value)
{
    buf_put_u64(value, cut->height);
    buf_put_u64(value, cut->position);
    buf_put_u64(value, cut->posting);
    buf_put_u64(value, cut->time_ns);
    buf_put(value, cut->digest, sizeof cut->digest);
}

static void cut_decode(struct cursor *c, struct history_cut *ret)
{
    ret->height = cursor_u64(c);
    ret->position = cursor_u64(c);
    ret->posting = cursor_u64(c);
    ret->time_ns = cursor_u64(c);
    cursor_copy(c, ret->digest, sizeof ret->digest);
}

void history_put(struct ledger *l)
{
    const struct ledger_history *h = &l->history.is;
    struct buf *value = value_begin(l);
    buf_put_u8(value, (uint8_t)h->phase);
    buf_put_u64(value, h->swept_height);
    cut_encode(&h->cut, value);
    cut_encode(&h->deleted, value);
    buf_put_sized(value, buf_bytes(&l->history.cursor));
    value_put(l, bytes_text(HISTORY_KEY));
}

/* ret_cursor may be NULL. */
static err read_with_cursor(struct kv *kv, struct ledger_history *ret, struct buf *ret_cursor,
                            struct errtext *reterr)
{
    struct cursor c;
    struct buf value;
    *ret = (struct ledger_history){.phase = HISTORY_IDLE};
    buf_init(&value, 2 * (size_t)ROW_BYTES_MAX);
    err e = entry_read(kv, bytes_text(HISTORY_KEY), &value, &c, reterr);
    if (!failed(e)) {
        ret->phase = (enum history_phase)cursor_u8(&c);
        ret->swept_height = cursor_u64(&c);
        cut_decode(&c, &ret->cut);
        cut_decode(&c, &ret->deleted);
        const struct bytes cursor = cursor_sized(&c, ROW_BYTES_MAX);
        if (ret_cursor != NULL) {
            buf_put_bytes(ret_cursor, cursor);
        }
        if (ret->phase > HISTORY_HOLDS) {
            cursor_fail(&c);
        }
        e = entry_end(&c, reterr);
    }
    buf_done(&value);
    return err_is(e, ERR_NOT_FOUND) ? err_ok() : e;
}

err history_read(struct kv *kv, struct ledger_history *ret, struct errtext *reterr)
{
    return read_with_cursor(kv, ret, NULL, reterr);
}

err history_load(struct ledger *l, struct errtext *reterr)
{
    const struct ledger_history *h = &l->history.is;
    TRY(read_with_cursor(l->kv, &l->history.is, &l->history.cursor, reterr));
    l->accounts.written_below = (h->phase > HISTORY_FLUSH ? h->cut : h->deleted).posting;
    return err_ok();
}

/* ---- what is kept ---- */

void history_keep_size(struct ledger *l, uint64_t height, uint64_t size)
{
    buf_put_u64(value_begin(l), size);
    value_put(l, numbered_key(&l->key, SIZE_PREFIX, height));
}

err history_kept_size(struct kv *kv, uint64_t height, uint64_t *ret, struct errtext *reterr)
{
    struct cursor c;
    struct buf value;
    buf_init(&value, KEY_BYTES_MAX);
    err e = numbered_read(kv, SIZE_PREFIX, height, &value, &c, reterr);
    if (!failed(e)) {
        *ret = cursor_u64(&c);
        e = entry_end(&c, reterr);
    }
    buf_done(&value);
    return e;
}

void history_keep_record(struct ledger *l, const struct ledger_record *r, bool with_effects)
{
    struct buf *value = value_begin(l);
    buf_put_sized(value, r->bytes);
    buf_put_sized(value, with_effects ? r->seal : bytes_text(""));
    buf_put_sized(value, with_effects ? r->effects_json : bytes_text(""));
    value_put(l, numbered_key(&l->key, RECORD_PREFIX, r->record.position));
}

err history_trust_record(struct kv *kv, uint64_t position, struct buf *value,
                         struct ledger_record *ret, struct errtext *reterr)
{
    struct cursor c;
    const err stored = stored_record(kv, position, value, ret, reterr);
    if (!err_is(stored, ERR_PRUNED)) {
        return stored;
    }
    struct errtext why;
    const err e = numbered_read(kv, RECORD_PREFIX, position, value, &c, &why);
    if (failed(e)) {
        return err_is(e, ERR_NOT_FOUND) ? stored : err_fail(reterr, e.code, "%s", why.text);
    }
    *ret = (struct ledger_record){.bytes = cursor_sized(&c, RECORD_BYTES_MAX)};
    ret->seal = cursor_sized(&c, MERKLE_HASH_SIZE);
    ret->effects_json = cursor_sized(&c, ROW_BYTES_MAX);
    if (cursor_ok(&c) && failed(record_decode(ret->bytes, &ret->record, NULL))) {
        cursor_fail(&c);
    }
    return entry_end(&c, reterr);
}

void history_keep_block(struct ledger *l, uint64_t height, struct bytes block)
{
    buf_put_bytes(value_begin(l), block);
    value_put(l, numbered_key(&l->key, BLOCK_PREFIX, height));
}

err history_kept_block(struct kv *kv, uint64_t height, struct buf *ret, struct errtext *reterr)
{
    struct cursor c;
    struct buf value;
    buf_init(&value, STORED_BLOCK_BYTES_MAX + 1);
    err e = numbered_read(kv, BLOCK_PREFIX, height, &value, &c, reterr);
    if (!failed(e)) {
        buf_clear(ret);
        buf_put_bytes(ret, cursor_bytes(&c, cursor_left(&c)));
        e = entry_end(&c, reterr);
    }
    buf_done(&value);
    return e;
}

void history_keep_leaves(struct ledger *l, struct bytes hashes)
{
    buf_put_bytes(value_begin(l), hashes);
    value_put(l, bytes_text(LEAVES_KEY));
}

err history_kept_leaf(struct kv *kv, uint64_t position, struct merkle_hash *ret,
                      struct errtext *reterr)
{
    struct ledger_history h;
    struct cursor c;
    struct buf value;
    TRY(history_read(kv, &h, reterr));
    const uint64_t count = h.deleted.position % TILE_WIDTH;
    if (position >= h.deleted.position || position < h.deleted.position - count) {
        return err_fail(reterr, ERR_NOT_FOUND, "the leaf of record %" PRIu64 " is not kept",
                        position);
    }
    buf_init(&value, 1 + TILE_WIDTH * MERKLE_HASH_SIZE);
    err e = entry_read(kv, bytes_text(LEAVES_KEY), &value, &c, reterr);
    if (!failed(e)) {
        const struct bytes leaves = cursor_bytes(&c, count * MERKLE_HASH_SIZE);
        e = entry_end(&c, reterr);
        if (!failed(e)) {
            memcpy(ret->bytes, leaves.data + (position % TILE_WIDTH) * MERKLE_HASH_SIZE,
                   MERKLE_HASH_SIZE);
        }
    }
    buf_done(&value);
    return e;
}
