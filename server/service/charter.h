/* The chain of trust for peers. Clients get it through Operator.Charter (query.h). */
#ifndef SERVER_SERVICE_CHARTER_H
#define SERVER_SERVICE_CHARTER_H

#include "base/bytes.h"

struct node;

/* Frame CHARTER_ASK: sends the next charter with its proof, if this node has both. */
void charter_asked(struct node *n, uint64_t from, struct bytes frame);

#endif
