/* Whom a client trusts, and who it is itself: the certificates of the profile, and what the ledger
 * has told since (authorities.h). Read again for new connections: a command may run for years.
 *
 * Thread: that of its client. */
#ifndef CLIENTS_CORE_TRUST_H
#define CLIENTS_CORE_TRUST_H

#include "clients/core/authorities.h"
#include "clients/core/profile.h"
#include "crypto/sha256.h"
#include "crypto/sign.h"
#include "net/tls.h"

struct trust {
    const struct profile *profile;
    bool anybody; /* any node is taken: what it says proves itself */
    bool *late;   /* set by a node whose certificate or authority has expired; NULL: refused */
    struct authorities told;
    struct tls_ctx *tls;
    struct sign_key *key;                /* of the profile's person or auditor; owned; else NULL */
    uint8_t own[SHA256_SIZE];            /* of the file with the client's own certificate */
    char officer_of[NAME_BYTES_MAX + 1]; /* its institution, if that is an officer's; or empty */
    bool stranger; /* a node has shown a certificate that nobody known has issued */
    bool warned;   /* by trust_too_late */
};

/* Reads everything. On failure nothing is owned. IO, INVALID, DENIED with the reason. */
err trust_open(struct trust *t, const struct profile *p, bool anybody,
               struct errtext *reterr) ERR_MUST_USE;

/* Accepts an all-zero struct. */
void trust_close(struct trust *t);

/* Reads everything again, also what another command has written beside the profile. What cannot be
 * read stays as it was. */
void trust_again(struct trust *t);

/* No node has a proof of the present authorities for this profile. If that keeps it from a node,
 * the profile's host is told the remedy, once. */
void trust_too_late(struct trust *t);

#endif
