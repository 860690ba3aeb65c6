/* Calls that wait for a receipt; the calls that ask for one later are queries (query.h). */
#ifndef SERVER_SERVICE_RECEIPTS_H
#define SERVER_SERVICE_RECEIPTS_H

#include "ledger/ledger.h"
#include "net/grpc.h"

struct node;

/* A tree head that a majority has cosigned. */
struct receipts_head {
    uint64_t size;
    struct bytes note;
};

/* Appends the receipt of a record under a tree head that covers it. The arena must be as large as a
 * query's. Fails with CORRUPT or IO. */
err receipts_put(struct node *n, uint64_t position, const struct receipts_head *head,
                 struct arena *a, struct buf *ret, struct errtext *reterr) ERR_MUST_USE;

/* Answers the call of a recorded request once a cosigned tree head covers it, or without a receipt
 * after SUBMIT_TIMEOUT_NS. */
void receipts_wait(struct node *n, struct grpc_call *call, const struct ledger_request_id *id,
                   const struct ledger_answer *given, bool duplicate);

#endif
