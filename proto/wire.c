#include "proto/wire.h"

#include <string.h>

#include "base/require.h"
#include "base/utf8.h"
#include "base/varint.h"

enum { FIELD_NUMBER_MAX = (1 << 29) - 1 };

static uint64_t fixed_read(struct cursor *c, unsigned size)
{
    uint64_t v = 0;
    for (unsigned i = 0; i < size; i++) {
        v |= (uint64_t)cursor_u8(c) << (8 * i); /* little-endian, unlike our own formats */
    }
    return v;
}

static void value_read(struct cursor *c, struct wire_field *f, uint64_t type)
{
    switch (type) {
    case WIRE_VARINT:
        f->type = WIRE_VARINT;
        f->value = varint_read(c);
        return;
    case WIRE_FIXED64:
        f->type = WIRE_FIXED64;
        f->value = fixed_read(c, 8);
        return;
    case WIRE_FIXED32:
        f->type = WIRE_FIXED32;
        f->value = fixed_read(c, 4);
        return;
    case WIRE_BYTES: {
        uint64_t size = varint_read(c);
        f->type = WIRE_BYTES;
        if (size > cursor_left(c)) {
            cursor_fail(c);
            return;
        }
        f->bytes = cursor_bytes(c, (size_t)size);
        return;
    }
    default:
        cursor_fail(c);
    }
}

bool wire_next(struct cursor *c, struct wire_field *ret)
{
    require(c != NULL);
    require(ret != NULL);
    if (!cursor_ok(c) || cursor_left(c) == 0) {
        return false;
    }
    struct wire_field f = {0};
    uint64_t tag = varint_read(c);
    if (tag >> 3 == 0 || tag >> 3 > FIELD_NUMBER_MAX) {
        cursor_fail(c);
        return false;
    }
    f.number = (uint32_t)(tag >> 3);
    value_read(c, &f, tag & 7);
    if (!cursor_ok(c)) {
        return false;
    }
    *ret = f;
    return true;
}

bool wire_next_packed(struct cursor *c, enum wire_type type, uint64_t *ret)
{
    require(type != WIRE_BYTES);
    if (!cursor_ok(c) || cursor_left(c) == 0) {
        return false;
    }
    struct wire_field f = {0};
    value_read(c, &f, type);
    *ret = f.value;
    return cursor_ok(c);
}

void wire_put_varint(struct buf *b, uint64_t v)
{
    varint_put(b, v);
}

void wire_put_tag(struct buf *b, uint32_t number, enum wire_type type)
{
    require(number >= 1);
    require(number <= FIELD_NUMBER_MAX);
    wire_put_varint(b, (uint64_t)number << 3 | type);
}

void wire_put_uint(struct buf *b, uint32_t number, uint64_t v)
{
    wire_put_tag(b, number, WIRE_VARINT);
    wire_put_varint(b, v);
}

void wire_put_fixed64(struct buf *b, uint32_t number, uint64_t v)
{
    wire_put_tag(b, number, WIRE_FIXED64);
    buf_put_u64(b, __builtin_bswap64(v)); /* least significant first */
}

void wire_put_bytes(struct buf *b, uint32_t number, struct bytes bytes)
{
    wire_put_tag(b, number, WIRE_BYTES);
    wire_put_varint(b, bytes.size);
    buf_put_bytes(b, bytes);
}

size_t wire_begin(struct buf *b, uint32_t number)
{
    wire_put_tag(b, number, WIRE_BYTES);
    buf_put_u8(b, 0);
    return b->size;
}

/* One byte was left for the length. Moving the content for more costs less than measuring it. */
void wire_end(struct buf *b, size_t begun)
{
    require(begun <= b->size);
    const size_t size = b->size - begun;
    const size_t more = wire_varint_size(size) - 1;
    if (buf_room(b, more) == NULL) {
        return;
    }
    if (more > 0) {
        memmove(b->data + begun + more, b->data + begun, size);
    }
    b->size = begun - 1;
    wire_put_varint(b, size);
    buf_added(b, size);
}

size_t wire_varint_size(uint64_t v)
{
    size_t size = 1;
    while (v >= 0x80) {
        v >>= 7;
        size++;
    }
    return size;
}

size_t wire_tag_size(uint32_t number)
{
    return wire_varint_size((uint64_t)number << 3);
}

size_t wire_bytes_size(uint32_t number, size_t size)
{
    return wire_tag_size(number) + wire_varint_size(size) + size;
}

bool wire_text_valid(struct bytes text)
{
    return text.size == 0 || (memchr(text.data, 0, text.size) == NULL && utf8_valid(text));
}
