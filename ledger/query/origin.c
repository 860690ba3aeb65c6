#include "ledger/query/origin.h"

#include "base/require.h"
#include "crypto/sha256.h"
#include "ledger/query/pages.h"
#include "ledger/state/record.h"
#include "ledger/state/stub.h"
#include "ledger/tables/read.h"

/* One stored value, copied into the arena; NOT_FOUND, LIMIT, IO. */
static err load(const struct ledger *l, size_t family, uint64_t number, struct arena *a,
                struct bytes *ret, struct errtext *reterr)
{
    struct buf key;
    struct buf value;
    TRY((family == FAMILY_BLOCKS ? history_check_height : history_check_position)(l, number,
                                                                                  reterr));
    buf_init(&key, 8);
    buf_init(&value, ROW_BYTES_MAX);
    buf_put_u64(&key, number);
    err e = kv_get(l->kv, family, buf_bytes(&key), &value, reterr);
    if (!failed(e) && !keep(a, buf_bytes(&value), ret)) {
        e = no_room(reterr);
    }
    buf_done(&key);
    buf_done(&value);
    return e;
}

/* False: it is a void copy that does not tell of the records. */
static bool origin_read(const struct block *block, uint32_t index, struct arena *a,
                        struct origin *ret)
{
    struct envelope *envelope = NULL;
    if (block_is_stub(block, index)) {
        const struct stub *stub = stub_decode(block->envelopes[index], a);
        *ret = (struct origin){stub == NULL ? NULL : &stub->envelope, stub};
        return stub != NULL && stub->reason == REASON_NONE;
    }
    err e = envelope_decode(block->envelopes[index], a, &envelope, NULL);
    *ret = (struct origin){envelope, NULL};
    return !failed(e);
}

/* Looks from *at on, where the next one of a block mostly is, and leaves it behind what it
 * finds. */
static err origin_in(const struct block *block, const struct record *r, uint32_t *at,
                     struct arena *a, const struct origin **ret, struct errtext *reterr)
{
    struct origin *found = arena_try(a, 1, sizeof(*found));
    if (found == NULL) {
        return no_room(reterr);
    }
    for (uint32_t i = 0; i < block->envelope_count; i++) {
        uint8_t hash[32];
        const uint32_t index = *at % block->envelope_count;
        *at = index + 1;
        block_request_hash(block, index, hash);
        if (memcmp(hash, r->request_hash, sizeof(hash)) == 0 &&
            origin_read(block, index, a, found) && r->index < found->envelope->body.event_count) {
            *ret = found;
            return err_ok();
        }
    }
    return err_fail(reterr, ERR_CORRUPT, "block %llu does not hold the request of record %llu",
                    (unsigned long long)r->height, (unsigned long long)r->position);
}

err origin_find(const struct ledger *l, const struct record *r, struct arena *a,
                const struct origin **ret, struct errtext *reterr)
{
    require(l != NULL);
    require(r->kind != RECORD_TIMER);
    struct bytes wire;
    struct block *block = NULL;
    uint32_t at = 0;
    TRY(load(l, FAMILY_BLOCKS, r->height, a, &wire, reterr));
    TRY(block_decode_stored(wire, a, &block, reterr));
    return origin_in(block, r, &at, a, ret, reterr);
}

err origin_salt(const struct ledger *l, const struct record *record, struct arena *a,
                uint8_t ret[32], struct errtext *reterr)
{
    require(l != NULL);
    struct record r = *record;
    const struct origin *origin = NULL;
    for (uint32_t hops = 0; r.kind == RECORD_TIMER; hops++) {
        struct bytes value;
        struct ledger_record before;
        if (hops == TIMER_CHAIN_MAX) {
            return err_fail(reterr, ERR_LIMIT, "this timer is the last of over %d in a row",
                            TIMER_CHAIN_MAX);
        }
        TRY(load(l, FAMILY_RECORDS, r.schedule_position, a, &value, reterr));
        if (failed(record_read(value, &before))) {
            return err_fail(reterr, ERR_CORRUPT, "record %llu does not decode",
                            (unsigned long long)r.schedule_position);
        }
        r = before.record;
    }
    TRY(origin_find(l, &r, a, &origin, reterr));
    if (origin->stub != NULL) {
        memcpy(ret, origin->stub->timer_salt, 32);
    } else if (r.kind == RECORD_EVENT) {
        timer_salt_of(l, r.height, origin->envelope->body.salt, ret);
    } else {
        memcpy(ret, origin->envelope->body.salt, 32);
    }
    return err_ok();
}

/* ---- a whole block ---- */

err ledger_reveal(const struct ledger *l, uint64_t height, uint64_t position, struct arena *a,
                  struct ledger_revelation *ret, struct errtext *reterr)
{
    require(l != NULL);
    require(ret != NULL);
    struct ledger_revelation r = {.position = position, .ledger = l, .arena = a, .height = height};
    TRY(load(l, FAMILY_BLOCKS, height, a, &r.block, reterr));
    TRY(block_decode_stored(r.block, a, &r.decoded, reterr));
    *ret = r;
    return err_ok();
}

static err reveal_origin(struct ledger_revelation *v, const struct record *r,
                         struct errtext *reterr)
{
    if (v->origin == NULL || memcmp(v->request_hash, r->request_hash, 32) != 0 ||
        r->index >= v->origin->envelope->body.event_count) {
        TRY(origin_in(v->decoded, r, &v->next, v->arena, &v->origin, reterr));
        memcpy(v->request_hash, r->request_hash, 32);
    }
    return err_ok();
}

err origin_cursor_find(struct origin_cursor *c, const struct ledger *l, const struct record *record,
                       const struct origin **ret, struct errtext *reterr)
{
    if (record->kind == RECORD_TIMER) {
        *ret = NULL;
        return err_ok();
    }
    const bool same = c->block.height == record->height;
    if (!same || c->block.decoded == NULL) {
        const uint32_t last = same && c->block.next > 0 ? c->block.next - 1 : 0;
        origin_cursor_release(c);
        arena_init(&c->arena, LEDGER_QUERY_ARENA_MAX);
        TRY(ledger_reveal(l, record->height, record->position, &c->arena, &c->block, reterr));
        c->block.next = last;
    }
    TRY(reveal_origin(&c->block, record, reterr));
    *ret = c->block.origin;
    return err_ok();
}

void origin_cursor_release(struct origin_cursor *c)
{
    arena_done(&c->arena);
    c->block.decoded = NULL;
}

/* What the record's request says of it. */
static err reveal_request(struct ledger_revelation *v, const struct record *r,
                          struct ledger_revealed *ret, struct errtext *reterr)
{
    TRY(reveal_origin(v, r, reterr));
    const struct body *body = &v->origin->envelope->body;
    if (v->origin->stub != NULL) {
        memcpy(ret->seal, v->origin->stub->records[r->index].seal, sizeof(ret->seal));
    } else {
        record_seal(body->salt, r->index, ret->seal);
    }
    ret->on_behalf = body->on_behalf;
    memcpy(ret->request_id, body->request_id, sizeof(ret->request_id));
    return err_ok();
}

err ledger_reveal_next(struct ledger_revelation *v, struct arena *a, struct ledger_revealed *ret,
                       bool *ret_more, struct errtext *reterr)
{
    struct bytes value;
    struct ledger_revealed found = {.on_behalf = {NULL, 0}};
    uint8_t salt[32];
    *ret_more = false;
    err e = load(v->ledger, FAMILY_RECORDS, v->position, a, &value, reterr);
    if (err_is(e, ERR_NOT_FOUND)) {
        return err_ok();
    }
    TRY(e);
    if (failed(record_read(value, &found.record))) {
        return err_fail(reterr, ERR_CORRUPT, "a stored record does not decode");
    }
    const struct record *r = &found.record.record;
    if (r->height != v->height) {
        return err_ok();
    }
    if (r->kind == RECORD_TIMER && found.record.seal.size > 0) { /* its origin may be pruned */
        memcpy(found.seal, found.record.seal.data, sizeof(found.seal));
    } else if (r->kind == RECORD_TIMER) {
        TRY(origin_salt(v->ledger, r, a, salt, reterr));
        record_seal(salt, r->index, found.seal);
    } else {
        TRY(reveal_request(v, r, &found, reterr));
    }
    v->position++;
    *ret = found;
    *ret_more = true;
    return err_ok();
}

err ledger_query_block_records(const struct ledger *l, uint64_t height, uint64_t *position,
                               struct buf *ret, struct errtext *reterr)
{
    require(l != NULL);
    require(position != NULL);
    struct buf first;
    struct bytes key;
    struct bytes value;
    err e = err_ok();
    buf_init(&first, 8);
    buf_put_u64(&first, *position);
    const struct kv_range range = {.family = FAMILY_RECORDS, .lower = buf_bytes(&first)};
    struct kv_iter *it = kv_iter_open(l->kv, &range);
    buf_done(&first);
    while (!failed(e) && kv_iter_next(it, &key, &value)) {
        struct ledger_record r;
        if (failed(record_read(value, &r))) {
            e = err_fail(reterr, ERR_CORRUPT, "a stored record does not decode");
        } else if (r.record.height != height) {
            break;
        } else {
            buf_put_u16(ret, (uint16_t)r.bytes.size);
            buf_put_bytes(ret, r.bytes);
            *position += 1;
            e = ret->overflow ? no_room(reterr) : e;
        }
    }
    return iter_end(it, e, reterr);
}
