/* Ed25519 keys in a PKCS#11 token, such as an HSM or a smart card. Any thread. */
#ifndef CLI_COMMON_PKCS11_KEY_H
#define CLI_COMMON_PKCS11_KEY_H

#include "base/buf.h"
#include "crypto/sign.h"

/* Logs in. If the token fails later, sign_message reports that and ends the process.
 * INVALID: not an Ed25519 key; NOT_FOUND: no such token or key; DENIED: wrong PIN; IO. */
err pkcs11_key_open(const char *uri, struct sign_key **ret, struct errtext *reterr) ERR_MUST_USE;

/* Needs the PIN only if the token hides its public keys. Errors as above. */
err pkcs11_key_public(const char *uri, uint8_t ret[SIGN_PUBLIC_SIZE],
                      struct errtext *reterr) ERR_MUST_USE;

/* Whether the URI names a key (object= or id=), and not just a token. */
bool pkcs11_key_named(const char *uri);

/* If the URI names only a token, generates a non-extractable key with this label there. Appends
 * the URI of the named or new key. Errors as above. */
err pkcs11_key_provide(const char *uri, const char *label, struct buf *ret_uri,
                       uint8_t ret_public[SIGN_PUBLIC_SIZE], struct errtext *reterr) ERR_MUST_USE;

/* Whether this process has found the key in a token. */
bool pkcs11_key_known(const uint8_t public[SIGN_PUBLIC_SIZE]);

#endif
