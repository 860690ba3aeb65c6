/* Memory for private keys that core dumps leave out: people keep dumps and pass them on. It is
 * libcrypto's, so the keys of TLS lie there, too. Any thread. */
#ifndef CRYPTO_SECRET_H
#define CRYPTO_SECRET_H

#include <stddef.h>

#include "base/bytes.h"

/* Once, at the start of a process, before anything else of libcrypto. Without it all this is
 * plain memory, which does for tests. */
void secret_start(void);

/* Zeroed; wiped and freed by secret_free, which accepts NULL. */
void *secret_new(size_t size);
void secret_free(void *secret, size_t size);

/* Around the reading of a key: libcrypto leaves copies of it in memory that it frees, and on the
 * stack. Whatever this thread frees there meanwhile is wiped, and so is the stack in the end. */
void secret_wipe_begin(void);
void secret_wipe_end(void);

/* A copy, whose data secret_free takes. */
struct bytes secret_copy(struct bytes content);

#endif
