/* A leader that drops the requests in which a name occurs, whoever brings them. */
#include <string.h>

#include "server/request/submit.h"
#include "tests/faulty/fault.h"

void __real_submit_call(struct grpc_call *call, struct bytes message);
void __wrap_submit_call(struct grpc_call *call, struct bytes message);
void __real_submit_forwarded(struct node *n, uint64_t from, struct bytes frame);
void __wrap_submit_forwarded(struct node *n, uint64_t from, struct bytes frame);

static bool ignores(struct bytes request)
{
    char name[32];
    return fault("ignore", name) && memmem(request.data, request.size, name, strlen(name)) != NULL;
}

void __wrap_submit_call(struct grpc_call *call, struct bytes message)
{
    if (!ignores(message)) {
        __real_submit_call(call, message);
    }
}

void __wrap_submit_forwarded(struct node *n, uint64_t from, struct bytes frame)
{
    if (!ignores(frame)) {
        __real_submit_forwarded(n, from, frame);
    }
}
