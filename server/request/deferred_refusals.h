/* Defers refusals that may result from stale state. A lagging node or a new leader may not know a
 * recently registered key and would permanently refuse a request that is already recorded; the
 * client would then submit a new one and pay twice. Such a refusal is sent only once the state
 * includes everything committed before the request arrived:
 *
 *   refused > held > this node has caught up (reads.h) > validated again > to */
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

/* Whether a later state may judge a request otherwise that is refused for this reason. */
bool refusal_may_be_stale(enum reason reason);

/* Holds a request that was refused, until it can be judged for good. False, and the refusal says
 * that there is no room: too many are held. */
bool deferred_refusals_add(struct node *n, struct bytes envelope, struct waiter w,
                           struct refusal *refusal);

/* Forgets those that other nodes brought; the calls of clients are gone already. */
void deferred_refusals_done(struct node *n);

#endif
