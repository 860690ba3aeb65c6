/* HMAC-SHA-256 (RFC 2104), for what a process hands out and later verifies. Any thread. */
#ifndef CRYPTO_HMAC_H
#define CRYPTO_HMAC_H

#include "crypto/sha256.h"

enum { HMAC_KEY_BYTES_MAX = 64 }; /* one block of the hash */

/* A key, hashed as far as it goes without a message; as secret as the key. */
struct hmac {
    struct sha256 inner, outer;
};

/* The key has at most HMAC_KEY_BYTES_MAX; the caller wipes it. */
void hmac_init(struct hmac *h, struct bytes key);

/* The code of a message. */
void hmac_make(const struct hmac *h, struct bytes message, uint8_t ret[SHA256_SIZE]);

/* Whether that is the code of the message, in a time that does not depend on the code. */
bool hmac_check(const struct hmac *h, struct bytes message, const uint8_t code[SHA256_SIZE]);

#endif
