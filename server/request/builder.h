/* The leader's block builder batches queued requests into blocks, and proposes them while the
 * pipeline has room. Under load, requests gather while it is full. A control block
 * (ledger/apply/control_block.h) holds one request, and waits until all earlier blocks are applied.
 * Loop thread only. */
#ifndef SERVER_REQUEST_BUILDER_H
#define SERVER_REQUEST_BUILDER_H

#include "net/loop.h"

struct node;

void builder_init(struct node *n);

/* The callback of the node's pump_task, which is posted whenever the builder may be able to go
 * on. */
void builder_pump(struct loop_task *task);

#endif
