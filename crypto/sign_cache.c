/* The frequent keys are found as by Misra and Gries: a key that has a seat gains a credit with each
 * check, one that finds no seat takes a credit from all, and a seat without credit is free. */
#include "crypto/sign_cache.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/require.h"
#include "crypto/sign_table.h"

enum { CREDIT_MAX = 8 * SIGN_CACHE_OFTEN }; /* so many strangers unseat a key that fell silent */

struct seat {
    uint8_t public[SIGN_PUBLIC_SIZE];
    uint32_t credit;
    uint32_t users; /* checks that read the table; the key stays so long */
    bool tried;     /* to make the table, which a key of no seed never has */
    struct sign_table *table;
};

struct sign_cache {
    pthread_mutex_t lock;
    struct seat seats[SIGN_CACHE_KEYS];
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
    for (size_t i = 0; i < SIGN_CACHE_KEYS; i++) {
        require(cache->seats[i].users == 0);
        sign_table_free(cache->seats[i].table);
    }
    pthread_mutex_destroy(&cache->lock);
    free(cache);
}

static struct seat *seat_find(struct sign_cache *cache, const uint8_t public[SIGN_PUBLIC_SIZE])
{
    for (size_t i = 0; i < SIGN_CACHE_KEYS; i++) {
        if (memcmp(cache->seats[i].public, public, SIGN_PUBLIC_SIZE) == 0) {
            return &cache->seats[i];
        }
    }
    return NULL;
}

/* A key without a seat takes a free one, or else a credit of each. */
static void seat_claim(struct sign_cache *cache, const uint8_t public[SIGN_PUBLIC_SIZE])
{
    for (size_t i = 0; i < SIGN_CACHE_KEYS; i++) {
        struct seat *seat = &cache->seats[i];
        if (seat->credit == 0 && seat->users == 0) {
            sign_table_free(seat->table);
            *seat = (struct seat){.credit = 1};
            memcpy(seat->public, public, SIGN_PUBLIC_SIZE);
            return;
        }
    }
    for (size_t i = 0; i < SIGN_CACHE_KEYS; i++) {
        cache->seats[i].credit -= cache->seats[i].credit > 0;
    }
}

/* Counts a check. Returns the key's seat with one more user if it has a table, else NULL. */
static struct seat *seat_use(struct sign_cache *cache, const uint8_t public[SIGN_PUBLIC_SIZE])
{
    struct seat *seat = seat_find(cache, public);
    if (seat == NULL) {
        seat_claim(cache, public);
        return NULL;
    }
    seat->credit += seat->credit < CREDIT_MAX;
    if (seat->credit >= SIGN_CACHE_OFTEN && !seat->tried) {
        seat->tried = true;
        seat->table = sign_table_new(public);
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
    struct seat *seat = seat_use(cache, public);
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

bool sign_cache_has(struct sign_cache *cache, const uint8_t public[SIGN_PUBLIC_SIZE])
{
    pthread_mutex_lock(&cache->lock);
    const struct seat *seat = seat_find(cache, public);
    const bool has = seat != NULL && seat->table != NULL;
    pthread_mutex_unlock(&cache->lock);
    return has;
}
