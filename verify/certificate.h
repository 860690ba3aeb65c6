/* Document certificates: the proof that a file was registered (docs/reference/credentials.md).
 * Any thread. */
#ifndef VERIFY_CERTIFICATE_H
#define VERIFY_CERTIFICATE_H

#include "verify/verify.h"

enum {
    CERTIFICATE_SALT_SIZE = 32,
    CERTIFICATE_BYTES_MAX = 64 << 10, /* about 3 KB with three institutions */
};

/* Outcome and receipt are empty until the request is recorded. */
struct certificate {
    struct bytes salt, request, outcome, receipt;
};

/* What the request in a certificate asks to register. Dates are days since 1970. */
struct certificate_entry {
    struct bytes contract, issuer, id, type, seal;
    int64_t version;
    int32_t since, until;
    bool has_until;
};

/* Parses a certificate without verifying it. Results are in the arena, which needs a few MiB.
 * Fails with INVALID. */
err certificate_parse(struct bytes text, struct arena *a, struct certificate *ret,
                      struct certificate_entry *ret_entry, struct errtext *reterr) ERR_MUST_USE;

void certificate_print(const struct certificate *c, struct buf *ret);

/* The salted hash of a file of any size. Fails with IO. */
err certificate_seal(struct bytes salt, const char *path, uint8_t ret[SHA256_SIZE],
                     struct errtext *reterr) ERR_MUST_USE;

/* Checks that the ledger has accepted the request of a parsed certificate. Fails with INVALID or
 * DENIED. */
err certificate_verify(const struct verify_trust *t, const struct certificate *c, struct arena *a,
                       struct verify_receipt *ret, struct errtext *reterr) ERR_MUST_USE;

#endif
