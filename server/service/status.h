/* Operator.Status: the state of the node and the cluster. */
#ifndef SERVER_SERVICE_STATUS_H
#define SERVER_SERVICE_STATUS_H

#include "net/grpc.h"

struct arena;
struct node;
struct status_reply;

/* Builds the reply in the arena, which needs 1 MiB. */
void status_make(struct node *n, struct arena *a, struct status_reply *ret);

/* Call it once a second. Sends this node's own alarms to its peers. */
void status_send_alarms(struct node *n);
/* Handles the frame ALARMS, which has a peer's own alarms. */
void status_receive_alarms(struct node *n, uint64_t from, struct bytes frame);

void status_call(struct grpc_call *call, struct bytes message);

#endif
