/* GetOutcome: what became of a request.
 *
 *   read > recorded: that is the final answer
 *        > nothing, or a void copy: has any node a copy on its way? REQUEST_ASK to all
 *            > one has: a little later the same again; at last UNKNOWN_OUTCOME, never NOT_FOUND
 *            > none has: read once more, for what was recorded meanwhile; then NOT_FOUND is true
 *
 * A void copy is treated like none, because one with other signatures may still be recorded.
 * Who hears NOT_FOUND may resend the order under another id: a copy that is recorded afterwards
 * would be a second payment. Left is a copy that has not reached any node yet, or lies at one that
 * does not answer: the text names those nodes, and not_after_ns of the request bounds it. Loop
 * thread. */
#ifndef SERVER_REQUEST_OUTCOME_H
#define SERVER_REQUEST_OUTCOME_H

#include "base/bytes.h"
#include "net/grpc.h"

struct node;
struct outcome;

struct outcomes {
    struct outcome *first; /* those that ask the other nodes, or wait to ask again */
    size_t count;
    uint64_t token_last;
};

void outcome_init(struct node *n);
void outcome_call(struct grpc_call *call, struct bytes message);
void outcome_cancel(struct grpc_call *call);

/* Frames REQUEST_ASK, REQUEST_IS. */
void outcome_asked(struct node *n, uint64_t from, struct bytes frame);
void outcome_told(struct node *n, uint64_t from, struct bytes frame);

#endif
