/* A transfer takes some twenty digests of a few blocks each. Pieces are gathered and padded here,
 * and only whole blocks go on: OpenSSL's functions for that cost a third of the hashing itself. */
#include "crypto/sha256.h"

#include <endian.h>
#include <string.h>

#include "base/require.h"
#include "crypto/sha256_blocks.h"

enum { BLOCK = SHA256_BLOCK_SIZE, LENGTH_SIZE = 8 };

static size_t least(size_t a, size_t b)
{
    return a < b ? a : b;
}

void sha256_init(struct sha256 *s)
{
    static const uint32_t FIRST[8] = {0x6a09e667, 0xbb67ae85, 0x3c6ef372, 0xa54ff53a,
                                      0x510e527f, 0x9b05688c, 0x1f83d9ab, 0x5be0cd19};
    require(s != NULL);
    memcpy(s->state, FIRST, sizeof FIRST);
    s->hashed = 0;
    s->held = 0;
}

/* Holds as much of b as there is room for, and gives the rest. */
static struct bytes hold(struct sha256 *s, struct bytes b)
{
    require(b.data != NULL || b.size == 0);
    const size_t size = least(b.size, SHA256_HELD_MAX - s->held);
    if (size == 0) {
        return b;
    }
    memcpy(s->blocks + s->held, b.data, size);
    s->held += size;
    return bytes_of(b.data + size, b.size - size);
}

/* Of a hash that holds all it can: that, and the whole blocks of what follows. */
static void go_on(struct sha256 *s, struct bytes rest)
{
    const size_t whole = rest.size - rest.size % BLOCK;
    sha256_blocks(s->state, s->blocks, s->held / BLOCK);
    sha256_blocks(s->state, rest.data, whole / BLOCK);
    s->hashed += s->held + whole;
    s->held = 0;
    (void)hold(s, bytes_of(rest.data + whole, rest.size - whole));
}

/* In line, so that a known size is copied without a call. */
static inline void add(struct sha256 *s, const void *data, size_t size)
{
    require(s != NULL);
    require(data != NULL || size == 0);
    if (size > SHA256_HELD_MAX - s->held) {
        go_on(s, hold(s, bytes_of(data, size)));
    } else if (size > 0) {
        uint8_t *to = s->blocks + s->held;
        s->held += size;
        memcpy(to, data, size);
    }
}

void sha256_add(struct sha256 *s, const void *data, size_t size)
{
    add(s, data, size);
}

void sha256_add_bytes(struct sha256 *s, struct bytes b)
{
    add(s, b.data, b.size);
}

void sha256_add_u32(struct sha256 *s, uint32_t v)
{
    uint32_t big = htobe32(v);
    add(s, &big, sizeof big);
}

void sha256_add_u64(struct sha256 *s, uint64_t v)
{
    uint64_t big = htobe64(v);
    add(s, &big, sizeof big);
}

/* FIPS 180-4 section 5.1.1. Gives the number of blocks that are held then. */
static size_t pad(struct sha256 *s)
{
    require(s != NULL);
    const size_t count = (s->held + LENGTH_SIZE) / BLOCK + 1;
    const uint64_t bits = htobe64((s->hashed + s->held) * 8);
    memset(s->blocks + s->held, 0, BLOCK); /* up to the length, or into it */
    s->blocks[s->held] = 0x80;
    memcpy(s->blocks + count * BLOCK - LENGTH_SIZE, &bits, LENGTH_SIZE);
    return count;
}

/* What was held may be a key: it does not stay on the caller's stack. */
static void finish(struct sha256 *s, uint8_t digest[SHA256_SIZE])
{
    require(digest != NULL);
    for (size_t i = 0; i < 8; i++) {
        const uint32_t big = htobe32(s->state[i]);
        memcpy(digest + i * sizeof big, &big, sizeof big);
    }
    explicit_bzero(s->blocks, s->hashed == 0 ? s->held : SHA256_HELD_MAX);
}

void sha256_end(struct sha256 *s, uint8_t digest[SHA256_SIZE])
{
    const size_t count = pad(s);
    sha256_blocks(s->state, s->blocks, count);
    finish(s, digest);
}

void sha256_add_both(struct sha256 s[2], struct bytes first, struct bytes second)
{
    require(s != NULL);
    first = hold(&s[0], first);
    second = hold(&s[1], second);
    while (first.size > 0 && second.size > 0) {
        sha256_blocks_both(s[0].state, s[0].blocks, s[1].state, s[1].blocks,
                           SHA256_HELD_MAX / BLOCK);
        for (size_t i = 0; i < 2; i++) {
            s[i].hashed += SHA256_HELD_MAX;
            s[i].held = 0;
        }
        first = hold(&s[0], first);
        second = hold(&s[1], second);
    }
    add(&s[0], first.data, first.size);
    add(&s[1], second.data, second.size);
}

void sha256_end_both(struct sha256 s[2], uint8_t first[SHA256_SIZE], uint8_t second[SHA256_SIZE])
{
    require(s != NULL);
    const size_t counts[2] = {pad(&s[0]), pad(&s[1])};
    const size_t both = least(counts[0], counts[1]);
    const size_t longer = counts[0] > both ? 0 : 1;
    sha256_blocks_both(s[0].state, s[0].blocks, s[1].state, s[1].blocks, both);
    sha256_blocks(s[longer].state, s[longer].blocks + both * BLOCK, counts[longer] - both);
    finish(&s[0], first);
    finish(&s[1], second);
}

void sha256(const void *data, size_t size, uint8_t digest[SHA256_SIZE])
{
    struct sha256 s;
    sha256_init(&s);
    sha256_add(&s, data, size);
    sha256_end(&s, digest);
}

void sha256_tagged(const char *tag, const struct bytes parts[], size_t count,
                   uint8_t digest[SHA256_SIZE])
{
    require(tag != NULL);
    require(parts != NULL || count == 0);
    size_t length = strlen(tag);
    require(length > 0 && tag[length - 1] == '\n');
    struct sha256 s;
    sha256_init(&s);
    sha256_add(&s, tag, length);
    for (size_t i = 0; i < count; i++) {
        sha256_add_bytes(&s, parts[i]);
    }
    sha256_end(&s, digest);
}
