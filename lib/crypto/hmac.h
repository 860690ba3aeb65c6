/* libsodium's HMAC-SHA-256 (RFC 2104), for tokens that a process issues and later verifies. Any
 * thread may use it. */
#ifndef CRYPTO_HMAC_H
#define CRYPTO_HMAC_H

#include <sodium/crypto_auth_hmacsha256.h>

#include "crypto/sha256.h"

/* The state after the key was hashed. It is as secret as the key. */
struct hmac {
    crypto_auth_hmacsha256_state keyed;
};

/* The caller wipes the key. */
void hmac_init(struct hmac *h, struct bytes key);

void hmac_make(const struct hmac *h, struct bytes message, uint8_t ret[SHA256_SIZE]);

/* Returns whether `code` authenticates the message. The comparison takes constant time. */
bool hmac_check(const struct hmac *h, struct bytes message, const uint8_t code[SHA256_SIZE]);

#endif
