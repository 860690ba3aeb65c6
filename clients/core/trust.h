/* A client's TLS credentials and trusted CAs: those of the profile, and those fetched from the
 * ledger since (authorities.h). They are reread for new connections, because a command may run for
 * years.
 *
 * Runs on its client's thread. */
#ifndef CLIENTS_CORE_TRUST_H
#define CLIENTS_CORE_TRUST_H

#include "clients/core/authorities.h"
#include "clients/core/profile.h"
#include "crypto/sha256.h"
#include "crypto/sign.h"
#include "net/tls.h"

struct trust {
    const struct profile *profile;
    bool anybody; /* accept any node, for replies that carry their own proof */
    bool *late;   /* set if a node's certificate or CA has expired; NULL refuses such nodes */
    struct authorities told;
    struct tls_ctx *tls;
    struct sign_key *key;                /* of the profile's person or auditor; owned; else NULL */
    uint8_t own[SHA256_SIZE];            /* of the file with the client's own certificate */
    char officer_of[NAME_BYTES_MAX + 1]; /* its institution, if that is an officer's; or empty */
    bool stranger; /* a node has presented a certificate from an unknown issuer */
    bool warned;   /* by trust_too_late */
};

/* Reads the credentials and CAs. Fails with IO, INVALID or DENIED, and then owns nothing. */
err trust_open(struct trust *t, const struct profile *p, bool anybody,
               struct errtext *reterr) ERR_MUST_USE;

/* Accepts an all-zero struct. */
void trust_close(struct trust *t);

/* Rereads the files, including the cache that another command may have written. Whatever cannot be
 * read keeps its previous value. */
void trust_reload(struct trust *t);

/* Call it when no node can prove the current CAs to this profile. If that keeps the client from a
 * node, the remedy is reported once, through the profile's host. */
void trust_too_late(struct trust *t);

#endif
