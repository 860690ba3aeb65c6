/* What a handler may ask about its call, and keep with it. */
#include "net/grpc_core.h"

const struct grpc_method *grpc_call_method(const struct grpc_call *call)
{
    return call->method;
}

void *grpc_call_server_ctx(const struct grpc_call *call)
{
    return call->session->server->options.ctx;
}

void grpc_call_set_user(struct grpc_call *call, void *user)
{
    call->user = user;
}

void *grpc_call_user(const struct grpc_call *call)
{
    return call->user;
}

struct grpc_call_ref grpc_call_ref_of(const struct grpc_call *call)
{
    return (struct grpc_call_ref){call->session->id, h2_stream_id(call->stream)};
}

struct grpc_call *grpc_server_find(struct grpc_server *server, struct grpc_call_ref ref)
{
    struct grpc_session *s = map_get(&server->ids, bytes_of(&ref.conn_id, sizeof(ref.conn_id)));
    if (s == NULL || s->h2 == NULL) {
        return NULL;
    }
    struct h2_stream *stream = h2_find(s->h2, ref.stream_id);
    struct grpc_call *c = stream == NULL ? NULL : h2_stream_user(stream);
    return c == NULL || c->finished ? NULL : c;
}

const struct tls_peer *grpc_call_peer(const struct grpc_call *call)
{
    return call->session->peer;
}

const char *grpc_call_address(const struct grpc_call *call)
{
    return call->session->address;
}

err grpc_call_metadata(const struct grpc_call *call, const char *name, struct bytes *ret_value)
{
    bool found = h2_stream_header(call->stream, name, ret_value);
    return found ? err_ok() : (err){ERR_NOT_FOUND};
}

void grpc_call_trailer(struct grpc_call *call, const char *name, const char *value)
{
    require(name != NULL);
    require(value != NULL);
    size_t size = strlen(value);
    if (call->finished || call->trailer_count >= GRPC_TRAILERS_MAX ||
        size > GRPC_TRAILER_BYTES_MAX) {
        return;
    }
    for (size_t i = 0; i < size; i++) {
        if (value[i] < 0x20 || value[i] > 0x7e) {
            return;
        }
    }
    struct grpc_trailer *t = &call->trailers[call->trailer_count++];
    t->name = name;
    memcpy(t->value, value, size + 1);
}
