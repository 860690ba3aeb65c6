#include "ledger/state/erasures.h"

#include <endian.h>
#include <stdlib.h>

#include "base/cursor.h"
#include "base/mem.h"
#include "base/require.h"
#include "ledger/state/state.h"
#include "ledger/state/stored.h"
#include "ledger/tables/range.h"
#include "ledger/tables/read.h"

#define LAST_KEY "erasures"
#define STUB_PREFIX "stub/"

enum {
    ERASURE_VERSION = 1,
    KEY_BYTES_MAX = 64,
};

/* ---- entries ---- */

static void block_prefix(uint64_t height, struct buf *ret)
{
    buf_clear(ret);
    buf_put_text(ret, ERASURE_PREFIX);
    buf_put_u64(ret, height);
}

static void entry_key(uint64_t height, uint64_t position, struct buf *ret)
{
    block_prefix(height, ret);
    buf_put_u64(ret, position);
}

static void entry_encode(const struct ledger_erasure *e, struct buf *ret)
{
    buf_clear(ret);
    buf_put_u8(ret, ERASURE_VERSION);
    buf_put_u32(ret, e->events);
    buf_put(ret, e->request_hash, sizeof(e->request_hash));
    buf_put_u64(ret, e->decided_height);
    buf_put_u64(ret, e->decided_position);
    buf_put_u64(ret, e->decided_ns);
    buf_put_u64(ret, e->lowest);
    buf_put_u64(ret, e->highest);
    buf_put_u32(ret, e->stub_bytes);
}

static err entry_decode(struct bytes key, struct bytes value, struct ledger_erasure *ret,
                        struct errtext *reterr)
{
    struct cursor k = cursor_of(key);
    struct cursor c = cursor_of(value);
    (void)cursor_bytes(&k, sizeof(ERASURE_PREFIX) - 1);
    ret->height = cursor_u64(&k);
    ret->position = cursor_u64(&k);
    const uint8_t version = cursor_u8(&c);
    ret->events = cursor_u32(&c);
    cursor_copy(&c, ret->request_hash, sizeof(ret->request_hash));
    ret->decided_height = cursor_u64(&c);
    ret->decided_position = cursor_u64(&c);
    ret->decided_ns = cursor_u64(&c);
    ret->lowest = cursor_u64(&c);
    ret->highest = cursor_u64(&c);
    ret->stub_bytes = cursor_u32(&c);
    return cursor_done(&k) && cursor_done(&c) && version == ERASURE_VERSION
               ? err_ok()
               : err_fail(reterr, ERR_CORRUPT, "a stored erasure does not decode");
}

/* ---- reading ---- */

uint64_t ledger_erased_height(const struct ledger *l)
{
    require(l != NULL);
    return l->erasures.height;
}

uint64_t ledger_removed_height(const struct ledger *l)
{
    const uint64_t swept = ledger_history(l)->swept_height;
    return swept > l->erasures.height ? swept : l->erasures.height;
}

err erasures_height(struct kv *kv, uint64_t *ret, struct errtext *reterr)
{
    struct buf value;
    buf_init(&value, KEY_BYTES_MAX);
    err e = kv_get(kv, FAMILY_META, bytes_text(LAST_KEY), &value, reterr);
    struct cursor c = cursor_of(buf_bytes(&value));
    const uint8_t version = cursor_u8(&c);
    *ret = cursor_u64(&c);
    if (!failed(e) && (version != ERASURE_VERSION || !cursor_done(&c))) {
        e = err_fail(reterr, ERR_CORRUPT, "the height of the last erasure does not decode");
    }
    buf_done(&value);
    return err_is(e, ERR_NOT_FOUND) ? err_ok() : e;
}

err ledger_query_erasure(const struct ledger *l, uint64_t position, struct ledger_erasure *ret,
                         struct errtext *reterr)
{
    require(l != NULL);
    struct ledger_record r;
    struct buf key;
    struct buf value;
    TRY(history_check_position(l, position, reterr));
    buf_init(&key, KEY_BYTES_MAX);
    buf_init(&value, ROW_BYTES_MAX);
    err e = stored_record(l->kv, position, &value, &r, reterr);
    if (!failed(e)) {
        const uint64_t before = r.record.kind == RECORD_EVENT ? r.record.index : 0;
        entry_key(r.record.height, position - before, &key);
        e = kv_get(l->kv, FAMILY_META, buf_bytes(&key), &value, reterr);
    }
    e = failed(e) ? e : entry_decode(buf_bytes(&key), buf_bytes(&value), ret, reterr);
    buf_done(&key);
    buf_done(&value);
    return err_is(e, ERR_NOT_FOUND)
               ? err_fail(reterr, e.code,
                          "no erasure of record %llu is decided; `concordat proposal list` "
                          "shows whether one waits for votes. One that a legal hold has deferred "
                          "must be "
                          "proposed again",
                          (unsigned long long)position)
               : e;
}

err ledger_stub_undecided(const struct ledger *l, uint64_t *ret, struct errtext *reterr)
{
    struct kv_iter *it =
        range_open(l->kv, FAMILY_LOCAL, bytes_text(STUB_PREFIX), bytes_of(NULL, 0));
    struct bytes key;
    struct bytes value;
    *ret = 0;
    while (kv_iter_next(it, &key, &value)) {
        struct cursor c = cursor_of(value);
        const uint64_t height = cursor_u64(&c);
        *ret = *ret == 0 || height < *ret ? height : *ret;
    }
    return kv_iter_close(it, reterr);
}

err erasures_since(struct kv *kv, uint64_t height, struct ledger_erasures *ret,
                   struct errtext *reterr)
{
    struct kv_iter *it = range_open(kv, FAMILY_META, bytes_text(ERASURE_PREFIX), bytes_of(NULL, 0));
    struct bytes key;
    struct bytes value;
    err e = err_ok();
    *ret = (struct ledger_erasures){NULL, 0};
    while (!failed(e) && kv_iter_next(it, &key, &value)) {
        struct ledger_erasure one;
        e = entry_decode(key, value, &one, reterr);
        if (!failed(e) && one.decided_height > height) {
            ret->list = mem_resize(ret->list, ret->count + 1, sizeof(one));
            ret->list[ret->count++] = one;
        }
    }
    return iter_end(it, e, reterr);
}

/* ---- files ---- */

static void add_range(struct erasures_ranges *ranges, struct kv_purge_range range)
{
    require(ranges->count < ERASURES_RANGES_MAX);
    ranges->list[ranges->count++] = range;
}

/* Adds ranges that cover these erasures, which ascend by position, and everything between them. */
static void add_erased(struct erasures_ranges *ranges, const struct ledger_erasure *list,
                       size_t count)
{
    const uint64_t last = list[count - 1].position + list[count - 1].events - 1;
    uint64_t lowest = UINT64_MAX;
    uint64_t highest = 0;
    for (size_t i = 0; i < count; i++) {
        lowest = list[i].lowest < lowest ? list[i].lowest : lowest;
        highest = list[i].highest > highest ? list[i].highest : highest;
    }
    add_range(ranges, (struct kv_purge_range){FAMILY_BLOCKS, lowest, highest, 0});
    add_range(ranges, (struct kv_purge_range){FAMILY_TRACES, list[0].position, last, 0});
    add_range(ranges, (struct kv_purge_range){FAMILY_INPUTS, list[0].position, last, 0});
}

void erasures_ranges_of_cut(const struct history_cut *cut, struct erasures_ranges *ret)
{
    const uint64_t deleted_below[FAMILIES_COUNT] = {
        [FAMILY_BLOCKS] = cut->height + 1, [FAMILY_RECORDS] = cut->position,
        [FAMILY_TRACES] = cut->position,   [FAMILY_INPUTS] = cut->position,
        [FAMILY_POSTINGS] = cut->posting,
    };
    ret->count = 0;
    for (size_t family = 0; family < FAMILIES_COUNT; family++) {
        if (family != FAMILY_TREE && family != FAMILY_HEADS) { /* large, and they lose nothing */
            add_range(ret, (struct kv_purge_range){family, 0, UINT64_MAX, deleted_below[family]});
        }
    }
}

err erasures_ranges_since(struct kv *kv, uint64_t height, struct erasures_ranges *ret,
                          struct errtext *reterr)
{
    struct ledger_erasures all;
    struct ledger_history history;
    TRY(history_read(kv, &history, reterr));
    if (history.swept_height > height) {
        erasures_ranges_of_cut(&history.deleted, ret);
        return err_ok();
    }
    const err e = erasures_since(kv, height, &all, reterr);
    const size_t together = all.count > ERASURES_APART_MAX ? all.count : 1;
    ret->count = 0;
    for (size_t i = 0; !failed(e) && i < all.count; i += together) {
        add_erased(ret, all.list + i, together);
    }
    free(all.list);
    return e;
}

err erasures_purge(struct kv *kv, uint64_t height, struct errtext *reterr)
{
    struct erasures_ranges ranges;
    TRY(erasures_ranges_since(kv, height, &ranges, reterr));
    for (size_t i = 0; i < ranges.count; i++) {
        TRY(kv_purge(kv, &ranges.list[i], 0, reterr));
    }
    return err_ok();
}

/* ---- the block being applied ---- */

void erasures_init(struct erasures *e, struct kv *kv, const uint64_t map_seed[2])
{
    rows_init(&e->entries, kv, FAMILY_META, map_seed);
    rows_init(&e->blocks, kv, FAMILY_BLOCKS, map_seed);
    e->entries.cached = e->blocks.cached = false;
}

void erasures_done(struct erasures *e)
{
    rows_done(&e->entries);
    rows_done(&e->blocks);
    free(e->made);
}

static bool add_stub_bytes(void *to, struct bytes key, struct bytes value)
{
    struct ledger_erasure one;
    struct errtext why;
    if (failed(entry_decode(key, value, &one, &why))) {
        die("state database: %s", why.text);
    }
    *(uint64_t *)to += one.stub_bytes;
    return true;
}

bool erasures_find(struct ledger *l, const struct ledger_erasure *erasure, uint64_t *ret_bytes)
{
    struct bytes value;
    if (ret_bytes != NULL) {
        *ret_bytes = 0;
        block_prefix(erasure->height, &l->key);
        rows_scan(&l->erasures.entries, buf_bytes(&l->key), ret_bytes, add_stub_bytes);
    }
    entry_key(erasure->height, erasure->position, &l->key);
    return rows_get(&l->erasures.entries, buf_bytes(&l->key), &value);
}

static struct bytes stub_key(struct ledger *l, const uint8_t request_hash[32])
{
    buf_clear(&l->key);
    buf_put_text(&l->key, STUB_PREFIX);
    buf_put(&l->key, request_hash, 32);
    return buf_bytes(&l->key);
}

void erasures_expect(struct ledger *l, const uint8_t request_hash[32])
{
    const uint64_t height = htobe64(l->apply.head.height);
    kv_batch_put(l->batch, l->kv, FAMILY_LOCAL, stub_key(l, request_hash),
                 bytes_of(&height, sizeof(height)));
}

void erasures_add(struct ledger *l, const struct ledger_erasure *erasure)
{
    struct erasures *e = &l->erasures;
    e->made = mem_resize(e->made, e->made_count + 1, sizeof(*e->made));
    e->made[e->made_count++] = *erasure;
    entry_key(erasure->height, erasure->position, &l->key);
    entry_encode(erasure, &l->value);
    rows_put(&e->entries, buf_bytes(&l->key), buf_bytes(&l->value));
    buf_clear(&l->value);
    buf_put_u8(&l->value, ERASURE_VERSION);
    buf_put_u64(&l->value, erasure->decided_height);
    rows_put(&e->entries, bytes_text(LAST_KEY), buf_bytes(&l->value));
    kv_batch_delete(l->batch, l->kv, FAMILY_LOCAL, stub_key(l, erasure->request_hash));
}

/* A batch takes one key out of a pack, so each record has its own. They come before that of the
 * block, which after a crash does them again. */
static err explanations_forget(struct kv *kv, const struct ledger_erasure *erasure,
                               struct errtext *reterr)
{
    struct kv_batch *b = kv_batch_new();
    err e = err_ok();
    for (uint32_t i = 0; i < erasure->events && !failed(e); i++) {
        const uint64_t key = htobe64(erasure->position + i);
        kv_batch_clear(b);
        kv_batch_delete(b, kv, FAMILY_TRACES, bytes_of(&key, sizeof(key)));
        kv_batch_delete(b, kv, FAMILY_INPUTS, bytes_of(&key, sizeof(key)));
        e = kv_commit(kv, b, false, reterr);
    }
    kv_batch_free(b);
    return e;
}

err erasures_forget_explanations(struct kv *kv, struct errtext *reterr)
{
    struct ledger_erasures all;
    err e = erasures_since(kv, 0, &all, reterr);
    for (size_t i = 0; !failed(e) && i < all.count; i++) {
        e = explanations_forget(kv, &all.list[i], reterr);
    }
    free(all.list);
    return e;
}

err erasures_write(struct ledger *l, struct errtext *reterr)
{
    struct erasures *e = &l->erasures;
    e->judged_count = 0;
    if (e->made_count == 0) {
        return err_ok();
    }
    while (e->made_count > 0) {
        TRY(explanations_forget(l->kv, &e->made[--e->made_count], reterr));
    }
    rows_write(&e->entries, l->batch);
    rows_write(&e->blocks, l->batch);
    e->height = l->apply.head.height;
    return err_ok();
}
