/* Ledger.Watch for readers of any speed: a slow one holds a position, not memory, here and at the
 * node.
 *
 *      running --too much waits for the reader--> paused --it has taken all--> running
 *
 * A pause gives the call to the node up; a new one goes on from the position. Left open with its
 * window shut, it would hold output at the node, of which all persons share a limited amount.
 * What was taken ahead of the reader is dropped unless the reader takes it soon. Loop only. */
#ifndef GATEWAY_WATCH_H
#define GATEWAY_WATCH_H

#include "gateway/call.h"

/* Sets c->watch, or ends the call. */
void watch_start(struct call *c, struct bytes request, struct bytes last_id);

/* The reader has taken what was written. */
void watch_drained(struct watch *w);

/* Accepts NULL. */
void watch_free(struct watch *w);

#endif
