/* The methods of a node, and who may call them. */
#ifndef SERVER_SERVICES_H
#define SERVER_SERVICES_H

#include "net/grpc.h"

/* The table of all methods, and its size. */
const struct grpc_method *services_methods(size_t *ret_count);

/* Admits a call from a client or officer of the ledger's institutions, or from a party in a
 * session. */
enum grpc_status services_admit(struct grpc_call *call, struct errtext *reterr);

/* Serves the Merkle tiles to clients, officers and auditors, or to anybody if the genesis says so.
 * ctx is the node. */
void services_get(void *ctx, const struct tls_peer *peer, struct bytes path, struct grpc_page *ret);

#endif
