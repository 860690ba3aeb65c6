/* A small HTTP/1.1 server on one loop, for those who watch a process: GET alone, a table of paths,
 * answers at once, no TLS. HTTP/2 and gRPC for everybody else is net/grpc.h.
 *
 *      silent --whole head--> asking --its turn--> answered = silent again, or closed
 *
 * However many ask, and however fast or slowly, they cost the process HTTP_CONNS_MAX descriptors
 * and an answer every HTTP_APART_NS: those who ask are answered in order, and the silent make room
 * for newcomers. Thread: loop only. */
#ifndef NET_HTTP_H
#define NET_HTTP_H

#include <stddef.h>
#include <stdint.h>

#include "base/buf.h"
#include "base/bytes.h"
#include "base/err.h"
#include "net/loop.h"

struct http_server;

/* Views into what was received; a header that is missing is empty. */
struct http_request {
    struct bytes path;   /* as it was sent, without the query */
    struct bytes query;  /* behind '?' */
    struct bytes accept; /* the header of that name */
    bool last;           /* the connection ends after the answer */
};

struct http_answer {
    unsigned status;  /* 200 at first */
    const char *type; /* content-type; static; text/plain at first */
    struct buf body;  /* initialised, at most HTTP_BODY_BYTES_MAX */
};

struct http_path {
    const char *path; /* "/metrics": exact; static */
    void (*on_get)(void *ctx, const struct http_request *request, struct http_answer *ret);
};

struct http_server_options {
    struct loop *loop;
    const char *address;           /* "host:port"; port 0: any free one */
    const struct http_path *paths; /* static */
    size_t path_count;
    void *ctx; /* on_get's */
};

/* Listens. INVALID for a malformed address, IO when it cannot be bound. */
err http_server_new(const struct http_server_options *options, struct http_server **ret_server,
                    struct errtext *reterr) ERR_MUST_USE;

/* The port that is bound. */
uint16_t http_server_port(const struct http_server *server);

/* Cuts all connections. Accepts NULL. Not from inside on_get. */
void http_server_free(struct http_server *server);

/* Reads the head of a request, its empty line included. 0, or the status to refuse it with: 400,
 * 405 (no GET), 413 (it has a body), 505 (no HTTP/1). Pure. */
unsigned http_head_read(struct bytes head, struct http_request *ret);

#endif
