/* The frequent keys are found as by Misra and Gries: a key that has a seat gains a credit with each
 * check, one that finds no seat takes a credit from all, and a seat without credit is free. */
#include "crypto/sign_cache.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/require.h"

enum {
    SEATS = (1 + SIGN_CACHE_SETS) * SIGN_CACHE_WAYS,
    CREDIT_FACTOR = 8, /* times the threshold: so many strangers unseat a key that fell silent */
};

struct seat {
    uint8_t public[SIGN_PUBLIC_SIZE];
    uint32_t credit;
    uint32_t users; /* checks that read the table; the key stays so long */
    bool tried;     /* to make the table, which a key of no seed never has */
    struct sign_table *table;
};

struct sign_cache {
    pthread_mutex_t lock;
    struct seat seats[SEATS];
};

struct sign_cache *sign_cache_new(void)
{
    struct sign_cache *cache = mem_new(1, sizeof *cache);
    pthread_mutex_init(&cache->lock, NULL);
    return cache;
}

void sign_cache_free(struct sign_cache *cache)
{
    if (cache == NULL) {
        return;
    }
    for (size_t i = 0; i < SEATS; i++) {
        require(cache->seats[i].users == 0);
        sign_table_free(cache->seats[i].table);
    }
    pthread_mutex_destroy(&cache->lock);
    free(cache);
}

/* The seats that a key competes for. Keys chosen to collide are only verified without a table. */
static struct seat *set_of(struct sign_cache *cache, const uint8_t public[SIGN_PUBLIC_SIZE],
                           enum sign_table_size size)
{
    const size_t set = size == SIGN_TABLE_LARGE ? SIGN_CACHE_SETS : public[0] % SIGN_CACHE_SETS;
    return &cache->seats[set * SIGN_CACHE_WAYS];
}

static struct seat *seat_find(struct seat *set, const uint8_t public[SIGN_PUBLIC_SIZE])
{
    for (size_t i = 0; i < SIGN_CACHE_WAYS; i++) {
        if (memcmp(set[i].public, public, SIGN_PUBLIC_SIZE) == 0) {
            return &set[i];
        }
    }
    return NULL;
}

/* A key without a seat takes a free one, or else a credit of each. */
static void seat_claim(struct seat *set, const uint8_t public[SIGN_PUBLIC_SIZE])
{
    for (size_t i = 0; i < SIGN_CACHE_WAYS; i++) {
        struct seat *seat = &set[i];
        if (seat->credit == 0 && seat->users == 0) {
            sign_table_free(seat->table);
            *seat = (struct seat){.credit = 1};
            memcpy(seat->public, public, SIGN_PUBLIC_SIZE);
            return;
        }
    }
    for (size_t i = 0; i < SIGN_CACHE_WAYS; i++) {
        set[i].credit -= set[i].credit > 0;
    }
}

/* Counts a check. Returns the key's seat with one more user if it has a table, else NULL. */
static struct seat *seat_use(struct sign_cache *cache, const uint8_t public[SIGN_PUBLIC_SIZE],
                             enum sign_table_size size)
{
    const uint32_t threshold = size == SIGN_TABLE_LARGE ? SIGN_CACHE_OFTEN : SIGN_CACHE_AGAIN;
    struct seat *set = set_of(cache, public, size);
    struct seat *seat = seat_find(set, public);
    if (seat == NULL) {
        seat_claim(set, public);
        return NULL;
    }
    seat->credit += seat->credit < CREDIT_FACTOR * threshold;
    if (seat->credit >= threshold && !seat->tried) {
        seat->tried = true;
        seat->table = sign_table_new(public, size);
    }
    if (seat->table == NULL) {
        return NULL;
    }
    seat->users++;
    return seat;
}

bool sign_cache_check(struct sign_cache *cache, const uint8_t public[SIGN_PUBLIC_SIZE],
                      struct bytes message, const uint8_t signature[SIGN_SIGNATURE_SIZE])
{
    pthread_mutex_lock(&cache->lock);
    struct seat *seat = seat_use(cache, public, SIGN_TABLE_LARGE);
    if (seat == NULL) {
        seat = seat_use(cache, public, SIGN_TABLE_SMALL);
    }
    pthread_mutex_unlock(&cache->lock);
    if (seat == NULL) {
        return sign_check(public, message, signature);
    }
    const bool valid = sign_table_check(seat->table, message, signature);
    pthread_mutex_lock(&cache->lock);
    seat->users--;
    pthread_mutex_unlock(&cache->lock);
    return valid;
}

bool sign_cache_has(struct sign_cache *cache, const uint8_t public[SIGN_PUBLIC_SIZE],
                    enum sign_table_size size)
{
    pthread_mutex_lock(&cache->lock);
    const struct seat *seat = seat_find(set_of(cache, public, size), public);
    const bool has = seat != NULL && seat->table != NULL;
    pthread_mutex_unlock(&cache->lock);
    return has;
}
