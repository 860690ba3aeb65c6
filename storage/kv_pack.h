/* Neighbours of a family whose keys are numbers that only grow, stored as one value: each write of
 * its own costs RocksDB about a microsecond of processor time, whatever its size, and so does each
 * again when tables are written and merged.
 *
 *   key    u64 number of the first
 *   value  u8 form | u16 count | count x u32 size | the values, one after the other
 *
 * Form 1 has them as they are, form 2 as one LZ4 block, form 3 as one frame of Zstandard, by which
 * a state is a third smaller than by LZ4: most octets are hashes, and it codes the others in bits.
 * It is made here, once and before the write buffer: RocksDB would do it in each flush and merge
 * again. Which form is written goes by the layout of the store; all are read in any.
 *
 * With 0x80 added to the form the pack is folded (storage/kv.h): one size, and the owner's bytes
 * for all its values.
 *
 * The numbers of a pack follow each other. A pack holds at most KV_PACK_VALUES values and takes
 * none beyond KV_PACK_BYTES, so that one value is found by reading little more than itself. Any
 * thread. */
#ifndef STORAGE_KV_PACK_H
#define STORAGE_KV_PACK_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/buf.h"
#include "base/bytes.h"
#include "base/err.h"
#include "base/limits.h"
#include "storage/kv.h"

enum { KV_PACK_KEY_SIZE = 8, KV_PACK_HEAD_SIZE = 3 };

struct ZSTD_CCtx_s;
struct ZSTD_DCtx_s;

/* Values that wait to be stored together. The owner initialises it and ends with pack_done. */
struct pack {
    uint64_t first;
    uint32_t count;
    bool folded;
    struct buf head, values, packed;
    struct ZSTD_CCtx_s *zstd; /* owned; NULL: not needed yet */
};

void pack_init(struct pack *p);

/* Accepts an all-zero struct. */
void pack_done(struct pack *p);

/* Whether the value under this number may join what waits. */
bool pack_takes(const struct pack *p, uint64_t number, size_t size);

/* Adds a value that pack_takes allows. */
void pack_add(struct pack *p, uint64_t number, struct bytes value);

/* Makes an empty pack a folded one, which takes nothing more. */
void pack_add_folded(struct pack *p, const struct kv_folded *folded);

/* Writes the head for what waits into p->head, and gives what is stored behind it: a view that is
 * valid until the next call. layout: of the store (storage/kv.h). */
struct bytes pack_seal(struct pack *p, uint32_t layout);

/* Forgets what waits. */
void pack_clear(struct pack *p);

struct pack_room;

/* A stored pack: views. */
struct pack_view {
    uint64_t first;
    uint32_t count;
    struct bytes sizes, values;
    uint32_t index; /* of the value asked for last, */
    size_t at;      /* which begins here in values */
    const struct pack_room *folded; /* of a folded one: where it is open; else NULL */
};

/* What an opened pack may need to be laid out in. The owner ends with pack_room_done. */
struct pack_room {
    struct buf values;
    struct ZSTD_DCtx_s *zstd;         /* owned; NULL: not needed yet */
    const struct kv_folding *folding; /* the family's, set by the owner; NULL: it has none */
    void *opened;                     /* owned; by it */
};

void pack_room_init(struct pack_room *room);
void pack_room_done(struct pack_room *room);

/* Views into value or room, valid while both are unchanged. CORRUPT: key and value are no pack. */
err pack_open(struct bytes key, struct bytes value, struct pack_room *room,
              struct pack_view *ret) ERR_MUST_USE;

/* The value at an index below count; costs a sum over the sizes since the one asked for last, or
 * over all before it if that comes later. That of a folded pack is valid until the next call. */
struct bytes pack_value(struct pack_view *view, uint32_t index);

/* A number as key, and back; false: the key is no number. */
void pack_key_put(uint64_t number, uint8_t ret_key[KV_PACK_KEY_SIZE]);
bool pack_key_read(struct bytes key, uint64_t *ret_number);

#endif
