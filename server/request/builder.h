/* The leader's block builder: queued requests become blocks, which it proposes while there is
 * something and the pipeline has room. Under load, requests gather while it is full. A control block
 * (ledger/apply/control_block.h) has a block of its own, once all before it are applied. Loop thread
 * only. */
#ifndef SERVER_REQUEST_BUILDER_H
#define SERVER_REQUEST_BUILDER_H

#include "net/loop.h"

struct node;

void builder_init(struct node *n);

/* Of the node's pump_task; posted when anything changes that it waits for. */
void builder_pump(struct loop_task *task);

#endif
