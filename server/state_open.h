/* Opens the node's state database: at startup, and after it has been replaced. */
#ifndef SERVER_STATE_OPEN_H
#define SERVER_STATE_OPEN_H

#include "base/err.h"

struct node;

/* Opens data/state and the ledger on it. On failure nothing of it is open. */
err node_open_state(struct node *n, struct errtext *reterr) ERR_MUST_USE;

#endif
