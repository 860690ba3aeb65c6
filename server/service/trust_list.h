/* The chain of trust for peers. Clients get it through Operator.Charter (query.h). */
#ifndef SERVER_SERVICE_TRUST_LIST_H
#define SERVER_SERVICE_TRUST_LIST_H

#include "base/bytes.h"

struct node;

/* Frame TRUST_LIST_ASK: sends the next trust list with its proof, if this node has both. */
void trust_list_on_request(struct node *n, uint64_t from, struct bytes frame);

#endif
