/* Memory for private keys, which is excluded from core dumps because people keep and share those.
 * It is libcrypto's secure heap, so it also holds the TLS keys. Any thread. */
#ifndef CRYPTO_SECRET_H
#define CRYPTO_SECRET_H

#include <stddef.h>

#include "base/bytes.h"

/* Call it once at the start of a process, before any other use of libcrypto. Without it, these
 * functions use ordinary memory, which suffices for tests. */
void secret_start(void);

/* Returns zeroed memory. secret_free wipes and frees it, and accepts NULL. */
void *secret_new(size_t size);
void secret_free(void *secret, size_t size);

/* Call these around the reading of a key, because libcrypto leaves copies in freed memory and on
 * the stack. Whatever libcrypto frees on this thread in between is wiped, and so is the stack at
 * the end. */
void secret_wipe_begin(void);
void secret_wipe_end(void);

/* Returns a copy in secret memory. Free its data with secret_free. */
struct bytes secret_copy(struct bytes content);

#endif
