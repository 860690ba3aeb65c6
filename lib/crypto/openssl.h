/* Inside crypto/ only: what several files need of libcrypto. */
#ifndef CRYPTO_OPENSSL_H
#define CRYPTO_OPENSSL_H

#include <openssl/evp.h>

#include "base/buf.h"
#include "base/err.h"

/* Writes code and "what: reason of libcrypto" into reterr and empties libcrypto's queue, so that
 * an old reason is never taken for a new one. */
err openssl_fail(struct errtext *reterr, enum err_code code, const char *what);

/* Reads the first private key of a PEM text. Without data in passphrase encrypted ones are refused:
 * libcrypto asks nobody. The caller owns *ret. INVALID; DENIED: another passphrase. */
err openssl_key_from_pem(struct bytes pem, struct bytes passphrase, EVP_PKEY **ret,
                         struct errtext *reterr) ERR_MUST_USE;

/* Appends the key as PEM PKCS#8 to ret, encrypted if there is a passphrase. */
void openssl_key_to_pem(const EVP_PKEY *key, struct bytes passphrase, struct buf *ret);

#endif
