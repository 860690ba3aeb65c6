/* Updates the institutions' CA certificates from untrusted nodes:
 *
 *   the trust list stored with the profile, or the genesis, whose hash the profile pins
 *     --> a node proves the next trust list (verify/trust_list.h) --> ... --> the current one
 *     --> the certificates that it lists
 *
 * Every step is verified, so even a node with an unknown issuer is queried, for this purpose only.
 * One step suffices unless a majority of the keys has been rotated. A recovery is a step of its own
 * (recovery_link.h). */
#ifndef CLIENTS_CORE_TRUST_REFRESH_H
#define CLIENTS_CORE_TRUST_REFRESH_H

#include "base/buf.h"
#include "clients/core/authorities.h"
#include "clients/core/profile.h"

struct trust_refresh_options {
    const struct profile *profile;
    const char *node;       /* only this one; NULL: any */
    size_t first;           /* which of the profile's nodes is asked before the others */
    uint64_t wanted;        /* the revision of a change that is known of; 0: none is */
    uint64_t revocations;   /* that a trusted node has announced */
    bool patient;           /* waits until a change that was just made is cosigned */
    struct buf *trust_list; /* optional: receives the last trust list of a complete chain */
};

enum trust_refresh_result {
    TRUST_REFRESH_DONE,
    TRUST_REFRESH_NOTHING,  /* no node has proved any CAs, or none as recent as wanted */
    TRUST_REFRESH_TOO_LATE, /* the same, and a node lacks a signed tree head old enough */
};

/* Asks one node after another until one proves later CAs than *known, and then updates *known and
 * the cache beside the profile. A node that is not trusted is reported, with the reason, through
 * the profile's host. */
enum trust_refresh_result trust_refresh_run(const struct trust_refresh_options *ask,
                                            struct authorities *known);

#endif
