/* The reflection service of gRPC (grpc/reflection/v1/reflection.proto). Loop thread only. */
#ifndef SERVER_REFLECTION_H
#define SERVER_REFLECTION_H

#include "net/grpc.h"

void reflection_call(struct grpc_call *call, struct bytes message);
void reflection_half_close(struct grpc_call *call);
void reflection_room(struct grpc_call *call);
void reflection_cancel(struct grpc_call *call);

#endif
