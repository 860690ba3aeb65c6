/* GetOutcome, which reports what became of a request.
 *
 *   read > recorded: that is the final answer
 *        > nothing, or a void copy: ask all nodes whether a copy is in flight (REQUEST_ASK)
 *            > one has a copy: retry shortly; finally UNKNOWN_OUTCOME, never NOT_FOUND
 *            > none has: read again, in case it was recorded meanwhile; then NOT_FOUND
 *
 * A void copy is treated like none, because one with other signatures may still be recorded. A
 * client that gets NOT_FOUND may resend under another id, so a copy that is recorded afterwards
 * would be a second payment. A copy is missed only if it has not reached any node yet, or is at a
 * node that does not answer. The message names such nodes, and the request's not_after_ns bounds
 * the risk. Loop thread only. */
#ifndef SERVER_REQUEST_OUTCOME_H
#define SERVER_REQUEST_OUTCOME_H

#include "base/bytes.h"
#include "net/grpc.h"

struct node;
struct outcome;

struct outcomes {
    struct outcome *first; /* the lookups that await peers or a retry */
    size_t count;
    uint64_t token_last;
};

void outcome_init(struct node *n);
void outcome_call(struct grpc_call *call, struct bytes message);
void outcome_cancel(struct grpc_call *call);

/* Frames REQUEST_ASK, REQUEST_IS. */
void outcome_asked(struct node *n, uint64_t from, struct bytes frame);
void outcome_answered(struct node *n, uint64_t from, struct bytes frame);

#endif
