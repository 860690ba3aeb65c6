#include "proto/block.h"

#include "base/cursor.h"
#include "base/newer.h"
#include "base/require.h"
#include "crypto/sha256.h"
#include "proto/envelope.h"

enum { STUB_HEAD_SIZE = 32 + 4 };

static void header_encode(const struct block *block, bool stubs, struct buf *buf)
{
    const uint16_t version = block->is_control ? BLOCK_VERSION_CONTROL : BLOCK_VERSION;
    buf_put_u16(buf, stubs ? BLOCK_VERSION_STUBS : version);
    buf_put_u64(buf, block->height);
    buf_put(buf, block->previous, sizeof(block->previous));
    buf_put_u64(buf, block->time_ns);
    buf_put_u32(buf, block->envelope_count);
}

static err header_decode(struct cursor *c, uint16_t newest, struct block *ret,
                         struct errtext *reterr)
{
    uint16_t version = cursor_u16(c);
    if (cursor_ok(c) && (version < BLOCK_VERSION || version > newest)) {
        return err_wrapf(reterr, err_version(reterr, version, newest), "block");
    }
    ret->is_control = version == BLOCK_VERSION_CONTROL;
    ret->height = cursor_u64(c);
    cursor_copy(c, ret->previous, sizeof(ret->previous));
    ret->time_ns = cursor_u64(c);
    ret->envelope_count = cursor_u32(c);
    if (!cursor_ok(c)) {
        return err_fail(reterr, ERR_INVALID, "block: header cut short");
    }
    if (ret->height == 0) {
        return err_fail(reterr, ERR_INVALID, "block: height 0");
    }
    if (ret->envelope_count > EVENTS_MAX) {
        return err_fail(reterr, ERR_LIMIT, "block: %u envelopes", ret->envelope_count);
    }
    if (ret->is_control && ret->envelope_count != 1) {
        return err_fail(reterr, ERR_INVALID, "block: a decree is one request, not %u",
                        ret->envelope_count);
    }
    return err_ok();
}

static bool has_stubs(struct bytes wire)
{
    struct cursor c = cursor_of(wire);
    return cursor_u16(&c) == BLOCK_VERSION_STUBS;
}

static bool stubs_sound(const struct block *block)
{
    bool any = false;
    for (uint32_t i = 0; i < block->envelope_count; i++) {
        const uint8_t mark = block->stubs[i];
        if (mark > 1 || (mark == 1 && block->envelopes[i].size < STUB_HEAD_SIZE)) {
            return false;
        }
        any = any || mark == 1;
    }
    return any;
}

static err decode(struct bytes wire, uint16_t newest, struct arena *a, struct block **ret,
                  struct errtext *reterr)
{
    const bool stubs = newest >= BLOCK_VERSION_STUBS && has_stubs(wire);
    const int most = stubs ? STORED_BLOCK_BYTES_MAX : BLOCK_BYTES_MAX;
    require(a != NULL);
    require(ret != NULL);
    if (wire.size > (size_t)most) {
        return err_fail(reterr, ERR_LIMIT, "block: longer than %d bytes", most);
    }
    struct cursor c = cursor_of(wire);
    struct block block = {0};
    TRY(header_decode(&c, newest, &block, reterr));
    struct block *result = arena_try(a, 1, sizeof(*result));
    struct bytes *envelopes = arena_try(a, block.envelope_count, sizeof(*envelopes));
    if (result == NULL || (envelopes == NULL && block.envelope_count > 0)) {
        return err_fail(reterr, ERR_LIMIT, "block: no room");
    }
    for (uint32_t i = 0; i < block.envelope_count; i++) {
        envelopes[i] = cursor_sized(&c, BLOCK_BYTES_MAX);
    }
    block.stubs = stubs ? cursor_bytes(&c, block.envelope_count).data : NULL;
    if (!cursor_done(&c)) {
        return err_fail(reterr, ERR_INVALID, "block: %s",
                        cursor_ok(&c) ? "bytes left over" : "envelopes cut short");
    }
    block.envelopes = envelopes;
    if (stubs && !stubs_sound(&block)) {
        return err_fail(reterr, ERR_INVALID, "block: what is marked as erased is no stub");
    }
    *result = block;
    *ret = result;
    return err_ok();
}

err block_decode(struct bytes wire, struct arena *a, struct block **ret, struct errtext *reterr)
{
    return decode(wire, BLOCK_VERSION_CONTROL, a, ret, reterr);
}

err block_decode_stored(struct bytes wire, struct arena *a, struct block **ret,
                        struct errtext *reterr)
{
    return decode(wire, BLOCK_VERSION_STUBS, a, ret, reterr);
}

void block_encode(const struct block *block, struct buf *buf)
{
    require(block != NULL);
    require(block->height > 0);
    require(block->envelope_count <= EVENTS_MAX);
    require(!block->is_control || block->envelope_count == 1);
    header_encode(block, block->stubs != NULL, buf);
    for (uint32_t i = 0; i < block->envelope_count; i++) {
        buf_put_sized(buf, block->envelopes[i]);
    }
    if (block->stubs != NULL) {
        buf_put(buf, block->stubs, block->envelope_count);
    }
}

void block_hash(const struct block *block, const uint8_t (*request_hashes)[32], uint8_t ret[32])
{
    require(block != NULL);
    require(block->envelope_count == 0 || request_hashes != NULL);
    struct buf header;
    buf_init(&header, BLOCK_HEADER_SIZE);
    header_encode(block, false, &header);
    require(header.size == BLOCK_HEADER_SIZE);
    const struct bytes parts[] = {
        buf_bytes(&header),
        bytes_of(request_hashes, (size_t)block->envelope_count * 32),
    };
    sha256_tagged(BLOCK_TAG, parts, 2, ret);
    buf_done(&header);
}

/* ---- stubs ---- */

void block_put_stub(struct block *block, uint32_t index, struct bytes stub, struct arena *a)
{
    require(index < block->envelope_count && !block->is_control);
    require(stub.size >= STUB_HEAD_SIZE);
    struct bytes *envelopes = arena_new(a, block->envelope_count, sizeof(*envelopes));
    uint8_t *stubs = arena_new(a, block->envelope_count, sizeof(*stubs));
    for (uint32_t i = 0; i < block->envelope_count; i++) {
        envelopes[i] = i == index ? arena_copy(a, stub) : block->envelopes[i];
        stubs[i] = i == index || block_is_stub(block, i);
    }
    block->envelopes = envelopes;
    block->stubs = stubs;
}

void block_request_hash(const struct block *block, uint32_t index, uint8_t ret[32])
{
    require(index < block->envelope_count);
    if (block_is_stub(block, index)) {
        memcpy(ret, block->envelopes[index].data, 32);
    } else {
        envelope_request_hash(block->envelopes[index], ret);
    }
}

uint64_t block_log_bytes(const struct block *block)
{
    uint64_t bytes = BLOCK_HEADER_SIZE;
    for (uint32_t i = 0; i < block->envelope_count; i++) {
        size_t size = block->envelopes[i].size;
        if (block_is_stub(block, i)) {
            struct cursor c = cursor_of(bytes_of(block->envelopes[i].data + 32, 4));
            size = cursor_u32(&c);
        }
        bytes += BLOCK_ENVELOPE_OVERHEAD + size;
    }
    return bytes;
}

static bool request_same(const struct block *x, const struct block *y, uint32_t index)
{
    uint8_t hashes[2][32];
    if (block_is_stub(x, index) == block_is_stub(y, index)) {
        return bytes_equal(x->envelopes[index], y->envelopes[index]);
    }
    block_request_hash(x, index, hashes[0]);
    block_request_hash(y, index, hashes[1]);
    return memcmp(hashes[0], hashes[1], sizeof(hashes[0])) == 0;
}

bool block_same(struct bytes one, struct bytes other)
{
    struct arena a;
    struct block *x = NULL;
    struct block *y = NULL;
    if (!has_stubs(one) && !has_stubs(other)) {
        return bytes_equal(one, other);
    }
    arena_init(&a, 2 * BLOCK_ARENA_MAX);
    bool same = !failed(block_decode_stored(one, &a, &x, NULL)) &&
                !failed(block_decode_stored(other, &a, &y, NULL)) &&
                x->is_control == y->is_control &&
                memcmp(one.data + 2, other.data + 2, BLOCK_HEADER_SIZE - 2) == 0;
    for (uint32_t i = 0; same && i < x->envelope_count; i++) {
        same = request_same(x, y, i);
    }
    arena_done(&a);
    return same;
}
