/* Where a signing key comes from: a PEM file, a PKCS#11 URI, or a file that holds such a URI. */
#ifndef CLI_COMMON_KEY_SOURCE_H
#define CLI_COMMON_KEY_SOURCE_H

#include <limits.h>

#include "crypto/sign.h"

/* May prompt for a passphrase or PIN. Errors as passphrase_sign_key and pkcs11_key_open. */
err key_source_open(const char *source, struct sign_key **ret, struct errtext *reterr) ERR_MUST_USE;

/* The file in which a command records what a key has signed: SOURCE.SUFFIX, or for a key in a
 * token, which has many URIs, ~/.local/state/concordat/PUBLIC_KEY.SUFFIX. Fails with INVALID or
 * IO. */
err key_source_state_path(const char *source, const struct sign_key *key, const char *suffix,
                          char ret[PATH_MAX], struct errtext *reterr) ERR_MUST_USE;

#endif
