/* Variable-length integers: seven bits per byte, the least significant first, and the top bit set
 * in all but the last (Protobuf encoding guide, "Base 128 Varints"). */
#ifndef BASE_VARINT_H
#define BASE_VARINT_H

#include "base/buf.h"
#include "base/cursor.h"

enum { VARINT_BYTES_MAX = 10 };

static inline void varint_put(struct buf *b, uint64_t v)
{
    for (; v >= 0x80; v >>= 7) {
        buf_put_u8(b, (uint8_t)(v | 0x80));
    }
    buf_put_u8(b, (uint8_t)v);
}

/* The tenth byte may only hold the top bit; more would be cut off silently, and differently by
 * different readers. */
static inline uint64_t varint_read(struct cursor *c)
{
    uint64_t v = 0;
    for (unsigned i = 0; i < VARINT_BYTES_MAX && cursor_ok(c) && c->at < c->size; i++) {
        const uint8_t octet = c->data[c->at++];
        if (i == VARINT_BYTES_MAX - 1 && octet > 1) {
            break;
        }
        v |= (uint64_t)(octet & 0x7f) << (7 * i);
        if (octet < 0x80) {
            return v;
        }
    }
    cursor_fail(c);
    return 0;
}

#endif
