#include "cli/common/probe.h"

#include "base/limits.h"
#include "clients/core/diagnosis.h"

bool probe_open(const struct profile *p, const char *node, struct session *ret)
{
    struct client_options options = diagnosis_client(p);
    options.node = node;
    *ret = (struct session){.profile = *p}; /* a view */
    if (p->cert == NULL || failed(client_open(&options, &ret->client, &ret->why))) {
        return false;
    }
    client_enforce_deadline(ret->client);
    arena_init(&ret->arena, SESSION_ARENA);
    buf_init(&ret->request, GRPC_MESSAGE_BYTES_MAX);
    return true;
}

void probe_close(struct session *s)
{
    client_free(s->client);
    buf_done(&s->request);
    arena_done(&s->arena);
}
