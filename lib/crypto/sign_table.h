/* Checks Ed25519 signatures of one key by a table of its multiples, which saves most of the 253
 * point doublings of sign_check. The verdict is that of sign_check for every input
 * (docs/internals/adr/0018-tables-of-keys.md). */
#ifndef CRYPTO_SIGN_TABLE_H
#define CRYPTO_SIGN_TABLE_H

#include "crypto/sign.h"

struct sign_table; /* never changes */

enum sign_table_size {
    SIGN_TABLE_LARGE, /* 1 MiB, built in the time of 17 checks; a check takes 64 additions */
    SIGN_TABLE_SMALL, /* 16 KiB, in the time of 3; it takes 96 additions and 28 doublings */
    SIGN_TABLE_SIZES,
};

/* The caller frees the table with sign_table_free. Returns NULL for a key that is not a canonical
 * point of prime order; use sign_check for such a key. Any thread. */
struct sign_table *sign_table_new(const uint8_t public[SIGN_PUBLIC_SIZE],
                                  enum sign_table_size size);

/* Accepts NULL. */
void sign_table_free(struct sign_table *table);

/* sign_check with the table's key. Any thread. */
bool sign_table_check(const struct sign_table *table, struct bytes message,
                      const uint8_t signature[SIGN_SIGNATURE_SIZE]);

#endif
