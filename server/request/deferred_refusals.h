/* Defers refusals that may result from stale state. A lagging node or a new leader may not know a
 * recently registered key and would permanently refuse a request that is already recorded; the
 * client would then submit a new one and pay twice. Such a refusal is sent only once the state
 * includes everything committed before the request arrived:
 *
 *   refused > held > this node has caught up (reads.h) > validated again > accepted or refused */
#ifndef SERVER_REQUEST_DEFERRED_REFUSALS_H
#define SERVER_REQUEST_DEFERRED_REFUSALS_H

#include "server/refusal.h"
#include "server/request/inflight.h"

struct node;
struct deferred_refusal;

struct deferred_refusals {
    struct deferred_refusal *first;
    size_t bytes; /* of their envelopes */
};

/* Whether a request that is refused for this reason might be accepted on a later state. */
bool refusal_may_be_stale(enum reason reason);

/* Holds a refused request until it can be validated on a current state. If too many are held,
 * changes *refusal to BUSY and returns false. */
bool deferred_refusals_add(struct node *n, struct bytes envelope, struct waiter w,
                           struct refusal *refusal);

/* Frees the held requests that peers forwarded. The clients' calls must have ended already. */
void deferred_refusals_done(struct node *n);

#endif
