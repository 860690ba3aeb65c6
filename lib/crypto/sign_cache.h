/* A faster sign_check for keys that sign often, which caches their precomputed tables
 * (crypto/sign_table.h). The cache affects only the speed, never the result. */
#ifndef CRYPTO_SIGN_CACHE_H
#define CRYPTO_SIGN_CACHE_H

#include "crypto/sign_table.h"

enum {
    SIGN_CACHE_WAYS = 16,   /* keys in a set; one set has the large tables, 16 MiB at most */
    SIGN_CACHE_SETS = 128,  /* of small tables, 32 MiB at most */
    SIGN_CACHE_OFTEN = 128, /* checks before a key has a large table */
    SIGN_CACHE_AGAIN = 8,   /* and before it has a small one */
};

struct sign_cache;

/* The caller frees it with sign_cache_free, when no check runs. */
struct sign_cache *sign_cache_new(void);

/* Accepts NULL. */
void sign_cache_free(struct sign_cache *cache);

/* As sign_check. Any thread. */
bool sign_cache_check(struct sign_cache *cache, const uint8_t public[SIGN_PUBLIC_SIZE],
                      struct bytes message, const uint8_t signature[SIGN_SIGNATURE_SIZE]);

/* Whether the key has such a table at present. Any thread. */
bool sign_cache_has(struct sign_cache *cache, const uint8_t public[SIGN_PUBLIC_SIZE],
                    enum sign_table_size size);

#endif
