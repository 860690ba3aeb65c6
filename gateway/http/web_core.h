/* Internals that the HTTP/1.1 and HTTP/2 parts of the server share. */
#ifndef GATEWAY_HTTP_WEB_CORE_H
#define GATEWAY_HTTP_WEB_CORE_H

#include <sys/queue.h>

#include "base/buf.h"
#include "gateway/http/web.h"
#include "net/conn.h"

struct web_client;

struct web_chunk {
    STAILQ_ENTRY(web_chunk) link;
    size_t size;
    uint8_t data[];
};

struct web_exchange {
    LIST_ENTRY(web_exchange) link;
    struct web_client *client;
    struct h2_stream *stream; /* of HTTP/2 */
    void *user;               /* NULL before on_request */
    enum web_method method;
    struct buf target, body, headers[WEB_HEADER_COUNT];
    bool has_header[WEB_HEADER_COUNT];
    size_t body_size; /* counted until the exchange is over: the node may not have taken it yet */
    STAILQ_HEAD(, web_chunk) out;
    size_t queued;
    uint64_t begun_ns, moved_ns;
    size_t body_max;
    bool has_head, complete; /* of the request */
    bool upload;             /* its body counts apart from all others */
    bool responded, ended;
};

/* A version of HTTP. */
struct web_protocol {
    void (*open)(struct web_client *c);
    void (*data)(struct web_client *c, struct bytes data);
    void (*fill)(struct web_client *c);
    void (*respond)(struct web_exchange *x, unsigned status, const struct h2_field *fields,
                    size_t count, size_t size);
    void (*write)(struct web_exchange *x, struct bytes data); /* empty: the end */
    void (*second)(struct web_client *c, uint64_t now_ns);
    void (*retire)(struct web_client *c); /* no further requests */
    void (*close)(struct web_client *c);
};
extern const struct web_protocol web_http1, web_http2;

struct web_client {
    LIST_ENTRY(web_client) link;
    struct web *web;
    const struct web_options *options;
    struct conn *conn;
    struct web_address_load *place;      /* its address's counts; NULL for a proxy */
    const struct web_protocol *protocol; /* NULL until the first bytes decide it */
    void *state;                         /* the protocol's */
    size_t preface_size;                 /* bytes that match the HTTP/2 preface */
    LIST_HEAD(, web_exchange) exchanges;
    uint64_t busy_ns;
};

enum web_method web_method_of(struct bytes name);

/* Returns NULL if there are too many exchanges. */
struct web_exchange *web_exchange_new(struct web_client *c);
void web_exchange_free(struct web_exchange *x);

/* Starts a header. Returns the buffer for its value, or NULL if the header is not kept. */
struct buf *web_exchange_header(struct web_exchange *x, struct bytes name);

void web_exchange_head(struct web_exchange *x, bool cut);
void web_exchange_data(struct web_exchange *x, struct bytes data);
void web_exchange_complete(struct web_exchange *x);

void web_exchange_queue(struct web_exchange *x, struct bytes data);

/* Returns the next chunk of the response, which the caller frees, or NULL if none is queued. */
struct web_chunk *web_exchange_next(struct web_exchange *x);

#endif
