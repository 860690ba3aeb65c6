#include "base/map.h"

#include <assert.h>
#include <stdlib.h>

#include "base/mem.h"
#include "base/require.h"
#include "base/siphash.h"

struct map_slot {
    uint8_t *key; /* owned; NULL: free */
    void *value;
    uint32_t hash, key_size;
};

static_assert(sizeof(struct map_slot) == 24, "as map.h says");

void map_init(struct map *m, uint64_t seed0, uint64_t seed1)
{
    require(m != NULL);
    *m = (struct map){.seed = {seed0, seed1}};
}

static void slots_free(const struct map *m)
{
    mem_scattered_free(m->slots, m->capacity * sizeof *m->slots);
}

void map_done(struct map *m)
{
    require(m != NULL);
    for (size_t i = 0; i < m->capacity; i++) {
        free(m->slots[i].key);
    }
    slots_free(m);
    *m = (struct map){.seed = {m->seed[0], m->seed[1]}};
}

/* The slot that holds the key, or the free one where it would go. capacity > count. */
static struct map_slot *find_slot(const struct map *m, uint32_t hash, struct bytes key)
{
    size_t mask = m->capacity - 1;
    for (size_t i = hash & mask;; i = (i + 1) & mask) {
        struct map_slot *s = &m->slots[i];
        if (s->key == NULL ||
            (s->hash == hash && bytes_equal(bytes_of(s->key, s->key_size), key))) {
            return s;
        }
    }
}

static void grow(struct map *m)
{
    struct map old = *m;
    m->capacity = old.capacity == 0 ? 16 : old.capacity * 2;
    require(m->capacity - 1 <= UINT32_MAX);
    m->slots = mem_scattered(m->capacity * sizeof *m->slots);
    for (size_t i = 0; i < old.capacity; i++) {
        struct map_slot *s = &old.slots[i];
        if (s->key != NULL) {
            *find_slot(m, s->hash, bytes_of(s->key, s->key_size)) = *s;
        }
    }
    slots_free(&old);
}

void *map_get(const struct map *m, struct bytes key)
{
    if (m->count == 0) {
        return NULL;
    }
    return find_slot(m, siphash(m->seed, key), key)->value;
}

void *map_put(struct map *m, struct bytes key, void *value)
{
    require(value != NULL);
    require(key.size <= UINT32_MAX);
    if ((m->count + 1) * 4 > m->capacity * 3) {
        grow(m);
    }
    uint32_t hash = siphash(m->seed, key);
    struct map_slot *s = find_slot(m, hash, key);
    void *old = s->value;
    if (s->key == NULL) {
        *s = (struct map_slot){
            .key = mem_copy(key.data, key.size),
            .hash = hash,
            .key_size = (uint32_t)key.size,
        };
        m->count++;
    }
    s->value = value;
    return old;
}

void *map_remove(struct map *m, struct bytes key)
{
    if (m->count == 0) {
        return NULL;
    }
    struct map_slot *s = find_slot(m, siphash(m->seed, key), key);
    if (s->key == NULL) {
        return NULL;
    }
    void *value = s->value;
    size_t mask = m->capacity - 1;
    size_t hole = (size_t)(s - m->slots);
    free(s->key);
    *s = (struct map_slot){0};
    m->count--;
    /* Moves back every entry of the run that may no longer be found across the hole. */
    for (size_t i = (hole + 1) & mask; m->slots[i].key != NULL; i = (i + 1) & mask) {
        size_t home = m->slots[i].hash & mask;
        if (((i - home) & mask) >= ((i - hole) & mask)) {
            m->slots[hole] = m->slots[i];
            m->slots[i] = (struct map_slot){0};
            hole = i;
        }
    }
    return value;
}

bool map_next(const struct map *m, size_t *at, struct bytes *ret_key, void **ret_value)
{
    for (; *at < m->capacity; (*at)++) {
        struct map_slot *s = &m->slots[*at];
        if (s->key != NULL) {
            *ret_key = bytes_of(s->key, s->key_size);
            *ret_value = s->value;
            (*at)++;
            return true;
        }
    }
    return false;
}
