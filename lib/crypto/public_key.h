/* Validation of Ed25519 public keys before they are registered. */
#ifndef CRYPTO_PUBLIC_KEY_H
#define CRYPTO_PUBLIC_KEY_H

#include "crypto/sign.h"

/* Whether a private key can belong to these bytes: they canonically encode a point of prime order
 * (RFC 8032, section 5.1.5). Apply depends on the result. Any thread. */
bool public_key_valid(const uint8_t key[SIGN_PUBLIC_SIZE]);

/* The same with a message for users. Fails with INVALID. */
err public_key_check(const uint8_t key[SIGN_PUBLIC_SIZE], struct errtext *reterr) ERR_MUST_USE;

#endif
