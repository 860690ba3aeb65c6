#include "base/slab.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/require.h"
#include "base/siphash.h"

enum {
    ALIGN = 16,
    CHUNK_BYTES = MEM_LARGE_PAGE,
    PLACE_BITS = 16, /* of a number: the place in its chunk; above it the chunk, from 1 */
    CHUNKS_MAX = (1 << 16) - 1,
    SLOTS_MIN = 64,
};

struct slab_slot {
    uint32_t hash;
    uint32_t number; /* 0: free */
};

void slab_init(struct slab *s, size_t size, slab_key *key_of, const uint64_t seed[2])
{
    require(s != NULL);
    require(size >= CHUNK_BYTES >> PLACE_BITS && size <= 4096);
    *s = (struct slab){
        .size = (size + ALIGN - 1) / ALIGN * ALIGN,
        .key_of = key_of,
        .seed = {seed[0], seed[1]},
    };
}

static void slots_free(struct slab_slot *slots, size_t capacity)
{
    mem_scattered_free(slots, capacity * sizeof *slots);
}

void slab_done(struct slab *s)
{
    require(s != NULL);
    for (uint32_t i = 0; i < s->chunk_count; i++) {
        if (i == 0) {
            free(s->chunks[i]);
        } else {
            mem_scattered_free(s->chunks[i], CHUNK_BYTES);
        }
    }
    slots_free(s->slots, s->capacity);
    free(s->chunks);
    free(s->spare);
    *s = (struct slab){0};
}

/* ---- things and their numbers ---- */

static void *thing_at(const struct slab *s, uint32_t number)
{
    size_t place = number & ((1U << PLACE_BITS) - 1);
    return s->chunks[(number >> PLACE_BITS) - 1] + place * s->size;
}

static uint32_t a_chunk(const struct slab *s)
{
    return (uint32_t)(CHUNK_BYTES / s->size);
}

/* The first one is no large page: a small ledger touches little of it. */
static void add_chunk(struct slab *s)
{
    require(s->chunk_count < CHUNKS_MAX);
    s->chunks = mem_resize(s->chunks, s->chunk_count + 1, sizeof *s->chunks);
    s->chunks[s->chunk_count] =
        s->chunk_count == 0 ? mem_new(1, CHUNK_BYTES) : mem_scattered(CHUNK_BYTES);
    s->chunk_count++;
    s->at = 0;
}

static uint32_t take_number(struct slab *s)
{
    if (s->spare_count > 0) {
        return s->spare[--s->spare_count];
    }
    if (s->chunk_count == 0 || s->at == a_chunk(s)) {
        add_chunk(s);
    }
    return s->chunk_count << PLACE_BITS | s->at++;
}

static void give_back(struct slab *s, uint32_t number)
{
    if (s->spare_count == s->spare_capacity) {
        s->spare_capacity = s->spare_capacity * 2 + 64;
        s->spare = mem_resize(s->spare, s->spare_capacity, sizeof *s->spare);
    }
    s->spare[s->spare_count++] = number;
}

/* ---- the table: linear probing, at most 3/4 full ---- */

static void place(struct slab *s, struct slab_slot slot)
{
    size_t mask = s->capacity - 1;
    size_t i = slot.hash & mask;
    while (s->slots[i].number != 0) {
        i = (i + 1) & mask;
    }
    s->slots[i] = slot;
}

static void grow(struct slab *s)
{
    struct slab_slot *old = s->slots;
    size_t old_capacity = s->capacity;
    s->capacity = old_capacity == 0 ? SLOTS_MIN : old_capacity * 2;
    s->slots = mem_scattered(s->capacity * sizeof *s->slots);
    for (size_t i = 0; i < old_capacity; i++) {
        if (old[i].number != 0) {
            place(s, old[i]);
        }
    }
    slots_free(old, old_capacity);
}

/* The first thing from this place on whose key has the hash, mostly the only one. *at: its
 * place. */
static void *candidate(const struct slab *s, uint32_t hash, size_t *at)
{
    size_t mask = s->capacity - 1;
    while (s->slots[*at & mask].number != 0 && s->slots[*at & mask].hash != hash) {
        ++*at;
    }
    uint32_t number = s->slots[*at & mask].number;
    return number == 0 ? NULL : thing_at(s, number);
}

/* The thing of the key, if the candidate at this place is not it then one behind. */
static void *settle(const struct slab *s, struct bytes key, uint32_t hash, size_t at, void *thing)
{
    while (thing != NULL && !bytes_equal(s->key_of(thing), key)) {
        at++;
        thing = candidate(s, hash, &at);
    }
    return thing;
}

void *slab_get(const struct slab *s, struct bytes key)
{
    if (s->count == 0) {
        return NULL;
    }
    uint32_t hash = siphash(s->seed, key);
    size_t at = hash;
    void *thing = candidate(s, hash, &at);
    return settle(s, key, hash, at, thing);
}

void slab_get_both(const struct slab *s, const struct bytes keys[2], void *ret[2])
{
    uint32_t hash[2];
    size_t at[2];
    ret[0] = ret[1] = NULL;
    if (s->count == 0) {
        return;
    }
    for (size_t i = 0; i < 2; i++) {
        hash[i] = siphash(s->seed, keys[i]);
        at[i] = hash[i];
        __builtin_prefetch(&s->slots[hash[i] & (s->capacity - 1)]);
    }
    for (size_t i = 0; i < 2; i++) {
        ret[i] = candidate(s, hash[i], &at[i]);
        for (size_t line = 0; ret[i] != NULL && line < s->size; line += 64) {
            __builtin_prefetch((const uint8_t *)ret[i] + line);
        }
    }
    for (size_t i = 0; i < 2; i++) {
        ret[i] = settle(s, keys[i], hash[i], at[i], ret[i]);
    }
}

void *slab_add(struct slab *s, struct bytes key)
{
    require(key.size > 0);
    if ((s->count + 1) * 4 > s->capacity * 3) {
        grow(s);
    }
    struct slab_slot slot = {siphash(s->seed, key), take_number(s)};
    place(s, slot);
    s->count++;
    return thing_at(s, slot.number);
}

void slab_drop(struct slab *s, void *thing)
{
    require(s->count > 0);
    size_t mask = s->capacity - 1;
    size_t hole = siphash(s->seed, s->key_of(thing)) & mask;
    while (s->slots[hole].number == 0 || thing_at(s, s->slots[hole].number) != thing) {
        require(s->slots[hole].number != 0);
        hole = (hole + 1) & mask;
    }
    give_back(s, s->slots[hole].number);
    memset(thing, 0, s->size);
    s->slots[hole] = (struct slab_slot){0};
    s->count--;
    /* Moves back every entry of the run that may no longer be found across the hole. */
    for (size_t i = (hole + 1) & mask; s->slots[i].number != 0; i = (i + 1) & mask) {
        size_t home = s->slots[i].hash & mask;
        if (((i - home) & mask) >= ((i - hole) & mask)) {
            s->slots[hole] = s->slots[i];
            s->slots[i] = (struct slab_slot){0};
            hole = i;
        }
    }
}

void *slab_next(const struct slab *s, size_t *at)
{
    for (; s->chunk_count > 0; ++*at) {
        size_t chunk = *at / a_chunk(s);
        size_t in_it = *at % a_chunk(s);
        if (chunk >= s->chunk_count || (chunk + 1 == s->chunk_count && in_it >= s->at)) {
            return NULL;
        }
        void *thing = s->chunks[chunk] + in_it * s->size;
        if (s->key_of(thing).size > 0) {
            ++*at;
            return thing;
        }
    }
    return NULL;
}
