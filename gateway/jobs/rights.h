/* Asks the ledger which stored lists the caller of a manager's job may use. The gateway decides
 * this itself, because the job parses uploads and so must not decide its own rights. */
#ifndef GATEWAY_JOBS_RIGHTS_H
#define GATEWAY_JOBS_RIGHTS_H

#include <stdatomic.h>

#include "clients/core/list_rights.h"

struct job_rights_query {
    const char *profile; /* the file of the job's profile, so that it reads as the caller */
    const char *contract;
    const atomic_bool *unwanted; /* once it is set, no call is tried again */
};

/* Blocks, so never call it on the loop thread. Fails with TIMEOUT if no node answers, and with
 * DENIED if the node refuses the caller. Any other error means that the profile or the contract
 * cannot be read. */
err job_rights_read(struct job_rights_query query, struct arena *a, struct list_rights *ret,
                    struct errtext *reterr) ERR_MUST_USE;

#endif
