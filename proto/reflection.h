/* The messages of grpc/reflection/v1/reflection.proto, answered from proto/descriptor.h. */
#ifndef PROTO_REFLECTION_H
#define PROTO_REFLECTION_H

#include "base/buf.h"
#include "base/err.h"

/* Appends the ServerReflectionResponse to a ServerReflectionRequest; a name that is not known gets
 * one too. ret has room for all files. INVALID: it is no request, or asks nothing. Any thread. */
err reflection_answer(struct bytes question, struct buf *ret) ERR_MUST_USE;

#endif
