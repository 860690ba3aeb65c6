/* Operator.Clocks and Operator.ConfirmTime. Both answer from this node alone, without a quorum. */
#ifndef SERVER_SERVICE_CLOCK_CALLS_H
#define SERVER_SERVICE_CLOCK_CALLS_H

#include "net/grpc.h"

void clocks_call(struct grpc_call *call, struct bytes message);
void confirm_time_call(struct grpc_call *call, struct bytes message);

#endif
