/* Issues SD-JWT VCs for public checks. A job asks the ledger; the signing key never leaves the
 * gateway's own process. Loop thread only. */
#ifndef GATEWAY_ISSUER_H
#define GATEWAY_ISSUER_H

#include "crypto/cert.h"
#include "gateway/credential.h"
#include "gateway/network.h"

#define ISSUER_METADATA_PATH "/.well-known/jwt-vc-issuer"

struct issuer {
    const struct settings *settings;
    const struct network *network;
    struct cert_key *key; /* owned; NULL: this gateway issues nothing */
    char *metadata;       /* owned: JSON, or NULL */
};

/* Fails with INVALID, or like cert_key_read. Call issuer_close also after a failure. */
err issuer_open(struct issuer *issuer, const struct settings *s, const struct network *n,
                struct errtext *reterr) ERR_MUST_USE;

/* Accepts an all-zero struct. */
void issuer_close(struct issuer *issuer);

bool issuer_offers(const struct issuer *issuer, enum credential_kind kind);

/* One check: the caller's request and, once the job has run, its result (jobs/process.h). */
struct issuer_check {
    enum credential_kind kind;
    struct bytes body, result;
};

/* Appends the options of the `simulate` job. Fails with INVALID for a bad request. */
err issuer_prepare(const struct issuer *issuer, struct issuer_check check, struct buf *ret,
                   struct errtext *reterr) ERR_MUST_USE;

/* Appends {"credential": TOKEN or null}. Fails with IO if the ledger has said neither yes nor
 * no. */
err issuer_finish(const struct issuer *issuer, struct issuer_check check, struct buf *ret,
                  struct errtext *reterr) ERR_MUST_USE;

#endif
