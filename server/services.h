/* The methods of a node, and who may call them. */
#ifndef SERVER_SERVICES_H
#define SERVER_SERVICES_H

#include "net/grpc.h"

/* The table of all methods, and its size. */
const struct grpc_method *services_methods(size_t *ret_count);

/* Who may call: clients and officers of the ledger's institutions, and parties in a session. */
enum grpc_status services_admit(struct grpc_call *call, struct errtext *reterr);

/* The pages of the tree: for clients, officers and auditors, or for anybody where the genesis says
 * so. ctx is the node. */
void services_get(void *ctx, const struct tls_peer *peer, struct bytes path, struct grpc_page *ret);

#endif
