/* Very many small things of one size that come and go one by one, and are found by a key that lies
 * in them: accounts in memory.
 *
 * They lie close together in large pages, so that reading one waits for memory and not for the page
 * tables too, and have no header of malloc. The hash table over them holds numbers instead of
 * pointers, 8 bytes an entry: that of 100,000 things stays in the processor's cache, and a lookup
 * then waits for memory once. What one thing gives back the next one gets; the system gets it back
 * with everything. */
#ifndef BASE_SLAB_H
#define BASE_SLAB_H

#include <stddef.h>
#include <stdint.h>

#include "base/bytes.h"

/* The key of a thing; empty if the thing is all zero. */
typedef struct bytes slab_key(const void *thing);

struct slab_slot;
struct slab {
    size_t size; /* of each thing */
    slab_key *key_of;
    uint64_t seed[2];
    struct slab_slot *slots; /* owned */
    size_t count, capacity;
    uint8_t **chunks; /* owned */
    uint32_t chunk_count;
    uint32_t at;     /* things of the newest chunk that were ever given out */
    uint32_t *spare; /* owned: numbers of those that were given back */
    size_t spare_count, spare_capacity;
};

/* For things of this size, from 32 to 4096. Allocates nothing yet. */
void slab_init(struct slab *s, size_t size, slab_key *key_of, const uint64_t seed[2]);

/* Frees everything; accepts an all-zero struct. */
void slab_done(struct slab *s);

/* The thing of the key, or NULL. Cost: a hash, and mostly one read that waits for memory. */
void *slab_get(const struct slab *s, struct bytes key);

/* The same for two keys at once: both wait together. */
void slab_get_both(const struct slab *s, const struct bytes keys[2], void *ret[2]);

/* A zeroed thing, aligned to 16, for a key that is not empty and not there yet. The caller writes
 * the key into it at once. */
void *slab_add(struct slab *s, struct bytes key);

/* Removes a thing that slab_add gave. */
void slab_drop(struct slab *s, void *thing);

/* Walks all things, in no order that means anything: start with *at = 0; NULL at the end. Things
 * may be dropped meanwhile; one that is added may be left out. */
void *slab_next(const struct slab *s, size_t *at);

#endif
