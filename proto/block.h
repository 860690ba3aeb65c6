/* A block: one Raft command, the unit that is ordered, stamped with a time and committed. Canonical
 * big-endian bytes; docs/reference/formats/records.md shows them.
 *
 *   u16 version | u64 height | 32 previous | u64 time_ns | u32 count | count x { u32 size | bytes }
 *
 * Version 1 is the ordinary one. Version 2 is a *control block* (ledger/apply/control_block.h): one
 * request that changes how blocks are judged from then on.
 *
 * Version 3 is an ordinary one as it is *stored* once requests of it were erased, and never stands
 * in a log: count x u8 follow, 1 for each that is a *stub*. A stub begins with the hash (32) and
 * the size (u32) of the envelope that it replaces, so the block keeps its hash. */
#ifndef PROTO_BLOCK_H
#define PROTO_BLOCK_H

#include "base/arena.h"
#include "base/buf.h"
#include "base/bytes.h"
#include "base/err.h"
#include "base/limits.h"

#define BLOCK_TAG "concordat/block/v1\n"

enum {
    BLOCK_VERSION = 1,
    BLOCK_VERSION_CONTROL = 2,
    BLOCK_VERSION_STUBS = 3,
    BLOCK_HEADER_SIZE = 2 + 8 + 32 + 8 + 4,
    BLOCK_ENVELOPE_OVERHEAD = 4, /* bytes a block spends on an envelope beside its own */
};

struct block {
    bool is_control;      /* of version 2, with one envelope */
    uint64_t height;      /* 1, 2, ... */
    uint8_t previous[32]; /* hash of the block before; zeros at height 1 */
    uint64_t time_ns;
    const struct bytes *envelopes; /* as received; may be none (a timer is due) */
    uint32_t envelope_count;       /* at most EVENTS_MAX: each holds an event at least */
    const uint8_t *stubs;          /* one an envelope; NULL: none is a stub */
};

/* Decodes a block; *ret and the list are in the arena, envelopes are views into wire. Envelopes are
 * not looked into: a bad one is void, not a bad block. INVALID, LIMIT, UNSUPPORTED (version).
 * The arena needs BLOCK_ARENA_MAX bytes at most. */
err block_decode(struct bytes wire, struct arena *a, struct block **ret,
                 struct errtext *reterr) ERR_MUST_USE;
#define BLOCK_ARENA_MAX (sizeof(struct block) + EVENTS_MAX * sizeof(struct bytes) + 64)

/* The same for one out of a state or an export, which may have stubs. */
err block_decode_stored(struct bytes wire, struct arena *a, struct block **ret,
                        struct errtext *reterr) ERR_MUST_USE;

static inline bool block_is_stub(const struct block *block, uint32_t index)
{
    return block->stubs != NULL && block->stubs[index] != 0;
}

/* Puts a copy of a stub in the place of an envelope; the block's lists are in the arena then. */
void block_put_stub(struct block *block, uint32_t index, struct bytes stub, struct arena *a);

/* The request hash of an envelope, or of the one that a stub replaces. */
void block_request_hash(const struct block *block, uint32_t index, uint8_t ret[32]);

/* Its size as it stood in the log. */
uint64_t block_log_bytes(const struct block *block);

/* Whether two stored blocks are the same, but for what is erased in one of them. */
bool block_same(struct bytes one, struct bytes other);

/* Appends the bytes of a block. */
void block_encode(const struct block *block, struct buf *buf);

/* SHA-256(BLOCK_TAG || header || request hash of each envelope), the header being the bytes up to
 * and including the count. request_hashes has envelope_count items (block_request_hash). */
void block_hash(const struct block *block, const uint8_t (*request_hashes)[32], uint8_t ret[32]);

#endif
