/* Refusals that another state may not bear out. A node that is behind, or that has just begun to
 * lead, does not know a key that was registered after its last block, and would call a request
 * refused for ever that is recorded: whoever believed it would ask anew, and pay twice.
 * Such a refusal is told once this state holds all that was committed when the request came:
 *
 *   refused > held > this node is level with the ledger (reads.h) > judged again > told
 */
#ifndef SERVER_REQUEST_DEFERRED_REFUSALS_H
#define SERVER_REQUEST_DEFERRED_REFUSALS_H

#include "server/refusal.h"
#include "server/request/inflight.h"

struct node;
struct doubt;

struct doubts {
    struct doubt *first;
    size_t bytes; /* of their envelopes */
};

/* Whether a later state may judge a request otherwise that is refused for this reason. */
bool doubts_about(enum reason reason);

/* Holds a request that was refused, until it can be judged for good. False, and the refusal says
 * that there is no room: too many are held. */
bool doubts_hold(struct node *n, struct bytes envelope, struct waiter w, struct refusal *refusal);

/* Forgets those that other nodes brought; the calls of clients are gone already. */
void doubts_done(struct node *n);

#endif
