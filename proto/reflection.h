/* The messages of grpc/reflection/v1/reflection.proto, answered from proto/descriptor.h. */
#ifndef PROTO_REFLECTION_H
#define PROTO_REFLECTION_H

#include "base/buf.h"
#include "base/err.h"

/* Appends the ServerReflectionResponse to a ServerReflectionRequest, also for an unknown name.
 * `ret` must have room for all files. Fails with INVALID if the request is malformed or asks
 * nothing. Any thread. */
err reflection_answer(struct bytes question, struct buf *ret) ERR_MUST_USE;

#endif
