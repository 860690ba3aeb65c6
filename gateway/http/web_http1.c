/* HTTP/1.1 and 1.0 (RFC 9112) on a connection: one exchange at a time. */
#include <stdlib.h>

#include "base/mem.h"
#include "base/require.h"
#include "gateway/http/http1_parser.h"
#include "gateway/http/limits.h"
#include "gateway/http/web_core.h"

struct http1 {
    struct http1_parser *parser; /* of the current request */
    struct buf later; /* requests that were sent before their turn: one read of the socket */
    bool failed;      /* further input is dropped */
    bool old;         /* HTTP/1.0: no chunks */
    bool chunked;     /* the answer */
    bool last;        /* the connection ends with this exchange */
};

static struct web_exchange *exchange_of(const struct web_client *c)
{
    return LIST_FIRST(&c->exchanges);
}

static bool on_begin(void *client)
{
    return web_exchange_new(client) != NULL;
}

static void on_field(void *client, struct bytes name, struct bytes value)
{
    struct buf *kept = web_exchange_header(exchange_of(client), name);
    if (kept != NULL) {
        buf_put_bytes(kept, value);
    }
}

static void on_head(void *client, const struct http1_head *head)
{
    struct web_exchange *x = exchange_of(client);
    struct http1 *h = x->client->state;
    struct bytes expect;
    x->method = web_method_of(head->method);
    buf_put_bytes(&x->target, head->target);
    h->old = head->version_1_0;
    h->last = h->last || !head->keep_alive;
    const bool waits =
        !h->old && web_header(x, WEB_EXPECT, &expect) && web_text_is(expect, "100-continue");
    web_exchange_head(x, false);
    if (waits && !x->responded) {
        h->failed =
            failed(conn_write(x->client->conn, bytes_text("HTTP/1.1 100 Continue\r\n\r\n")));
    }
}

static void on_body(void *client, struct bytes data)
{
    web_exchange_data(exchange_of(client), data);
}

static void on_complete(void *client)
{
    web_exchange_complete(exchange_of(client));
}

static const struct http1_events EVENTS = {on_begin, on_field, on_head, on_body, on_complete};

static void open_client(struct web_client *c)
{
    struct http1 *h = mem_new(1, sizeof *h);
    h->parser = http1_parser_new(&EVENTS, c);
    buf_init(&h->later, 2 * (size_t)LOOP_SCRATCH_BYTES);
    c->state = h;
}

/* The reason phrase is optional (section 4). */
static const char *status_text(unsigned status)
{
    static const struct {
        unsigned status;
        const char *text;
    } PHRASES[] = {
        {200, "OK"},
        {304, "Not Modified"},
        {400, "Bad Request"},
        {401, "Unauthorized"},
        {403, "Forbidden"},
        {404, "Not Found"},
        {405, "Method Not Allowed"},
        {408, "Request Timeout"},
        {409, "Conflict"},
        {413, "Payload Too Large"},
        {415, "Unsupported Media Type"},
        {429, "Too Many Requests"},
        {431, "Request Header Fields Too Large"},
        {499, "Client Closed Request"},
        {500, "Internal Server Error"},
        {501, "Not Implemented"},
        {503, "Service Unavailable"},
        {504, "Gateway Timeout"},
    };
    for (size_t i = 0; i < sizeof PHRASES / sizeof *PHRASES; i++) {
        if (PHRASES[i].status == status) {
            return PHRASES[i].text;
        }
    }
    return "";
}

/* Answers a malformed request, or one that has not arrived in time, with an error status. */
static void give_up(struct web_client *c, unsigned status)
{
    const struct web_exchange *x = LIST_FIRST(&c->exchanges);
    struct buf head;
    buf_init(&head, WEB_HEAD_BYTES_MAX);
    if (x == NULL || !x->responded) {
        buf_printf(&head, "HTTP/1.1 %u %s\r\nconnection: close\r\ncontent-length: 0\r\n\r\n",
                   status, status_text(status));
    }
    if (!failed(conn_write(c->conn, buf_bytes(&head)))) {
        conn_close(c->conn);
    }
    buf_done(&head);
}

static void take_data(struct web_client *c, struct bytes data)
{
    struct http1 *h = c->state;
    if (h->failed) {
        return;
    }
    const unsigned status = http1_parser_feed(h->parser, &data);
    struct web_exchange *x = exchange_of(c);
    h->failed = h->failed || status != 0;
    if (status == 431 && x != NULL && !x->has_head) {
        web_exchange_head(x, true);
    } else if (status != 0) {
        give_up(c, status);
    } else if (data.size > 0) {
        buf_put_bytes(&h->later, data);
        conn_read_pause(c->conn);
    }
    if (h->later.overflow) {
        conn_abort(c->conn, "too many requests before their turn");
    }
}

static void next_request(struct web_client *c)
{
    struct http1 *h = c->state;
    struct buf later = h->later;
    http1_parser_free(h->parser);
    h->parser = http1_parser_new(&EVENTS, c);
    buf_init(&h->later, later.size_max);
    conn_read_resume(c->conn);
    if (later.size > 0) {
        take_data(c, buf_bytes(&later));
    }
    buf_done(&later);
}

static void fill(struct web_client *c)
{
    const struct http1 *h = c->state;
    struct web_exchange *x = LIST_FIRST(&c->exchanges);
    if (x == NULL) {
        return;
    }
    for (struct web_chunk *chunk; conn_room(c->conn) > 0 && (chunk = web_exchange_next(x));) {
        const err e = conn_write(c->conn, bytes_of(chunk->data, chunk->size));
        free(chunk);
        if (failed(e)) {
            return;
        }
    }
    if (x->ended && x->queued == 0) {
        web_exchange_free(x);
        if (h->last) {
            conn_close(c->conn);
        } else {
            next_request(c);
        }
    }
}

static void respond(struct web_exchange *x, unsigned status, const struct h2_field *fields,
                    size_t count, size_t size)
{
    struct http1 *h = x->client->state;
    struct buf head;
    h->last = h->last || !x->complete;
    h->chunked = size == WEB_STREAM && !h->old && x->method != WEB_HEAD;
    buf_init(&head, 2 * (size_t)WEB_HEAD_BYTES_MAX);
    buf_printf(&head, "HTTP/1.1 %u %s\r\n", status, status_text(status));
    for (size_t i = 0; i < count; i++) {
        buf_put_text(&head, fields[i].name);
        buf_put_text(&head, ": ");
        buf_put_bytes(&head, fields[i].value);
        buf_put_text(&head, "\r\n");
    }
    if (size != WEB_STREAM) {
        buf_printf(&head, "content-length: %zu\r\n", size);
    }
    buf_put_text(&head, h->chunked ? "transfer-encoding: chunked\r\n" : "");
    buf_put_text(&head, h->last ? "connection: close\r\n\r\n" : "\r\n");
    require(!head.overflow);
    web_exchange_queue(x, buf_bytes(&head));
    buf_done(&head);
}

static void write_data(struct web_exchange *x, struct bytes data)
{
    const struct http1 *h = x->client->state;
    if (!h->chunked) {
        web_exchange_queue(x, data);
        return;
    }
    struct buf chunk;
    buf_init(&chunk, data.size + 32);
    buf_printf(&chunk, "%zx\r\n", data.size);
    buf_put_bytes(&chunk, data);
    buf_put_text(&chunk, "\r\n");
    web_exchange_queue(x, buf_bytes(&chunk));
    buf_done(&chunk);
}

/* The connection itself times out a stalled reader. */
static void each_second(struct web_client *c, uint64_t now_ns)
{
    const struct web_exchange *x = LIST_FIRST(&c->exchanges);
    if (x != NULL && !x->has_head && now_ns - x->begun_ns > c->options->request_ns) {
        give_up(c, 408);
    }
}

static void retire(struct web_client *c)
{
    struct http1 *h = c->state;
    h->last = true;
    if (LIST_EMPTY(&c->exchanges)) {
        conn_close(c->conn);
    }
}

static void close_client(struct web_client *c)
{
    struct http1 *h = c->state;
    if (!LIST_EMPTY(&c->exchanges)) {
        web_exchange_free(LIST_FIRST(&c->exchanges));
    }
    http1_parser_free(h->parser);
    buf_done(&h->later);
    free(h);
}

const struct web_protocol web_http1 = {
    .open = open_client,
    .data = take_data,
    .fill = fill,
    .respond = respond,
    .write = write_data,
    .second = each_second,
    .retire = retire,
    .close = close_client,
};
