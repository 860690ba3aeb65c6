/* Ledger.Watch with backpressure. A slow reader costs only a position, both here and at the node.
 *
 *      running --too much waits for the reader--> paused --it has taken all--> running
 *
 * A pause cancels the call to the node, and a new call resumes from the position. An open call with
 * a closed window would hold output at the node, where all persons share a limited buffer. Messages
 * that were read ahead are dropped unless the reader takes them soon. Loop thread only. */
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
