/* Checks Ed25519 signatures of one key by a table of its multiples: 64 additions of points, where
 * sign_check also doubles 253 times. The verdict is that of sign_check for every input
 * (docs/internals/adr/0018-tables-of-keys.md). */
#ifndef CRYPTO_SIGN_TABLE_H
#define CRYPTO_SIGN_TABLE_H

#include "crypto/sign.h"

struct sign_table; /* 1 MiB; never changes */

/* Costs as much as 17 checks; the caller frees it with sign_table_free. NULL for a key that no
 * seed gives (no point, not canonical, or not of prime order): sign_check judges those. Any
 * thread. */
struct sign_table *sign_table_new(const uint8_t public[SIGN_PUBLIC_SIZE]);

/* Accepts NULL. */
void sign_table_free(struct sign_table *table);

/* sign_check with the table's key. Any thread. */
bool sign_table_check(const struct sign_table *table, struct bytes message,
                      const uint8_t signature[SIGN_SIGNATURE_SIZE]);

#endif
