/* Simulate (dry run) and Explain. Neither records anything. */
#ifndef SERVER_SERVICE_DECIDE_H
#define SERVER_SERVICE_DECIDE_H

#include "net/grpc.h"

struct node;

void decide_init(struct node *n);
void decide_call(struct grpc_call *call, struct bytes message);
void decide_cancel(struct grpc_call *call);

#endif
