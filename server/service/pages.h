/* Serves the signed tree head and the Merkle tiles over HTTPS GET. */
#ifndef SERVER_SERVICE_PAGES_H
#define SERVER_SERVICE_PAGES_H

#include "net/grpc.h"

struct node;

/* ctx is the node. */
void pages_get(void *ctx, struct bytes path, struct grpc_page *ret);

#endif
