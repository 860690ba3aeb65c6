/* Signs JSON Web Signatures (RFC 7515) with ES256. Nothing here parses or verifies one. */
#ifndef CRYPTO_JWS_H
#define CRYPTO_JWS_H

#include "base/buf.h"
#include "crypto/cert.h"

enum { JWS_HASH_TEXT_SIZE = 44 }; /* 32 bytes in base64url, and a NUL */

/* The members of a public JSON Web Key. `kid` is its thumbprint (RFC 7638). */
struct jws_public {
    char x[JWS_HASH_TEXT_SIZE], y[JWS_HASH_TEXT_SIZE], kid[JWS_HASH_TEXT_SIZE];
};

void jws_public_of(const struct cert_key *key, struct jws_public *ret);

/* Appends the compact serialization; the caller checks ret->overflow. `type` is the header's `typ`:
 * a short text that needs no escaping. */
void jws_sign(const struct cert_key *key, const char *type, struct bytes payload, struct buf *ret);

#endif
