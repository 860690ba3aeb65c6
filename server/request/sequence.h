/* SubmitSequence: several requests of one party, recorded in the order given.
 *
 *   recorded before      accepted together            left to the client
 *   [r1 r2]              [r3 r4 r5]                   [r6 r7]
 *   answered at once     one verification job,        from the first that is refused, is in
 *                        then the party's queue       flight already, or overfills a block
 *
 * The party's queue and the Raft log keep the order, and a leader that steps down drops its whole
 * queue. So whatever fails, the recorded requests are a prefix. The reply has no refusals: the
 * client learns why a request was left by sending it with Submit. Loop thread only. */
#ifndef SERVER_REQUEST_SEQUENCE_H
#define SERVER_REQUEST_SEQUENCE_H

#include "ledger/ledger.h"
#include "net/grpc.h"
#include "server/request/inflight.h"

struct node;

void sequence_call(struct grpc_call *call, struct bytes message);

/* Frame FORWARD_SEQUENCE. */
void sequence_forwarded(struct node *n, uint64_t from, struct bytes frame);

/* The request of a waiter with a `sequence` has ended. `answer` is NULL unless it is recorded. */
void sequence_settle(struct node *n, const struct waiter *w, const struct ledger_answer *answer,
                     bool duplicate);

/* Frees the calls that still wait. */
void sequences_done(struct node *n);

#endif
