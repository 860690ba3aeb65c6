/* sign_check, faster for keys that sign often: it keeps their tables (crypto/sign_table.h). What it
 * has seen changes its speed, never a verdict. */
#ifndef CRYPTO_SIGN_CACHE_H
#define CRYPTO_SIGN_CACHE_H

#include "crypto/sign.h"

enum {
    SIGN_CACHE_KEYS = 16,   /* 16 MiB of tables at most */
    SIGN_CACHE_OFTEN = 128, /* checks before a key has a table, which adds a seventh at worst */
};

struct sign_cache;

/* The caller frees it with sign_cache_free, when no check runs. */
struct sign_cache *sign_cache_new(void);

/* Accepts NULL. */
void sign_cache_free(struct sign_cache *cache);

/* As sign_check. Any thread. */
bool sign_cache_check(struct sign_cache *cache, const uint8_t public[SIGN_PUBLIC_SIZE],
                      struct bytes message, const uint8_t signature[SIGN_SIGNATURE_SIZE]);

/* Whether the key has a table at present. Any thread. */
bool sign_cache_has(struct sign_cache *cache, const uint8_t public[SIGN_PUBLIC_SIZE]);

#endif
