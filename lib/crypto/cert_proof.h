/* Proves that a caller holds a client certificate, where a proxy ends TLS. The proof is one line:
 *
 *   BASE64(the chain in DER, own certificate first) "." UNIX_SECONDS "." BASE64(signature)
 *
 * The certificate's key signs the purpose, a line feed and the seconds. Whoever sees a proof can
 * replay it for CERT_PROOF_SKEW_S, and revocation is not checked, so it may only guard reads of
 * little value. Any thread. */
#ifndef CRYPTO_CERT_PROOF_H
#define CRYPTO_CERT_PROOF_H

#include "base/buf.h"
#include "crypto/identity.h"

enum { CERT_PROOF_BYTES_MAX = 15 << 10, CERT_PROOF_SKEW_S = 300 };

struct cert_proof_use {
    const char *purpose;
    int64_t now_s;
};

/* Appends the proof for these PEM files. Fails with NOT_FOUND, IO, DENIED, INVALID or LIMIT. */
err cert_proof_make(const char *cert_path, const char *key_path, struct cert_proof_use use,
                    struct buf *ret, struct errtext *reterr) ERR_MUST_USE;

/* Verifies a proof, whose chain must end in one of the CAs, and returns the holder's identity.
 * Fails with INVALID if it is malformed, or with DENIED. */
err cert_proof_check(struct bytes proof, struct bytes cas_pem, struct cert_proof_use use,
                     struct identity *ret, struct errtext *reterr) ERR_MUST_USE;

#endif
