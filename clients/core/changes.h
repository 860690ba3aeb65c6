/* The latest changes that nodes have announced in response trailers. */
#ifndef CLIENTS_CORE_CHANGES_H
#define CLIENTS_CORE_CHANGES_H

#include "net/grpc_client.h"

struct changes {
    uint64_t trust_list, nodes; /* revisions (revision.h); 0: none */
    uint64_t revocations;       /* as counted in authorities.h */
};

/* Records the changes that a response announces. A node states its epoch only with a changed
 * trust list or after a recovery, so otherwise that of the revision `known` is assumed. */
void changes_note(struct changes *c, const struct grpc_result *r, uint64_t known);

#endif
