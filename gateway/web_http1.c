/* HTTP/1.1 and 1.0 (RFC 9112), read by http-parser: one exchange at a time. */
#include <http_parser.h>
#include <stdlib.h>

#include "base/mem.h"
#include "base/require.h"
#include "gateway/bounds.h"
#include "gateway/web_core.h"

enum { NAME_SIZE_MAX = 64 }; /* longer ones are not kept */

struct http1 {
    http_parser parser;
    struct buf name;   /* of the header that is being read */
    struct buf *value; /* where that goes, or NULL */
    struct buf later;  /* requests that were sent before their turn: one read of the socket */
    bool in_value;
    bool old;     /* HTTP/1.0: no chunks */
    bool chunked; /* the answer */
    bool last;    /* the connection ends with this exchange */
};

static struct web_exchange *exchange_of(const http_parser *parser)
{
    const struct web_client *c = parser->data;
    return LIST_FIRST(&c->exchanges);
}

static int on_begin(http_parser *parser)
{
    return web_exchange_new(parser->data) == NULL;
}

static int on_url(http_parser *parser, const char *at, size_t size)
{
    buf_put(&exchange_of(parser)->target, at, size);
    return 0;
}

static int on_name(http_parser *parser, const char *at, size_t size)
{
    struct http1 *h = exchange_of(parser)->client->state;
    if (h->in_value) {
        h->in_value = false;
        buf_clear(&h->name);
    }
    buf_put(&h->name, at, size);
    return 0;
}

static int on_value(http_parser *parser, const char *at, size_t size)
{
    struct web_exchange *x = exchange_of(parser);
    struct http1 *h = x->client->state;
    if (!h->in_value) {
        h->in_value = true;
        h->value =
            x->has_head || h->name.overflow ? NULL : web_exchange_header(x, buf_bytes(&h->name));
    }
    if (h->value != NULL) {
        buf_put(h->value, at, size);
    }
    return 0;
}

static int on_head(http_parser *parser)
{
    struct web_exchange *x = exchange_of(parser);
    struct http1 *h = x->client->state;
    struct bytes expect;
    x->method = parser->method == HTTP_GET       ? WEB_GET
                : parser->method == HTTP_HEAD    ? WEB_HEAD
                : parser->method == HTTP_POST    ? WEB_POST
                : parser->method == HTTP_OPTIONS ? WEB_OPTIONS
                                                 : WEB_OTHER;
    h->old = parser->http_major != 1 || parser->http_minor == 0;
    h->last =
        h->last || h->old || parser->method == HTTP_CONNECT || http_should_keep_alive(parser) == 0;
    const bool waits =
        !h->old && web_header(x, WEB_EXPECT, &expect) && web_text_is(expect, "100-continue");
    web_exchange_head(x, false);
    if (waits && !x->responded) {
        return failed(conn_write(x->client->conn, bytes_text("HTTP/1.1 100 Continue\r\n\r\n"))) ? -1
                                                                                                : 0;
    }
    return 0;
}

static int on_body(http_parser *parser, const char *at, size_t size)
{
    web_exchange_data(exchange_of(parser), bytes_of(at, size));
    return 0;
}

static int on_complete(http_parser *parser)
{
    web_exchange_complete(exchange_of(parser));
    http_parser_pause(parser, 1);
    return 0;
}

static const http_parser_settings SETTINGS = {
    .on_message_begin = on_begin,
    .on_url = on_url,
    .on_header_field = on_name,
    .on_header_value = on_value,
    .on_headers_complete = on_head,
    .on_body = on_body,
    .on_message_complete = on_complete,
};

static void begin_request(struct web_client *c)
{
    struct http1 *h = c->state;
    http_parser_init(&h->parser, HTTP_REQUEST);
    h->parser.data = c;
    h->in_value = true;
}

static void open_client(struct web_client *c)
{
    struct http1 *h = mem_new(1, sizeof *h);
    http_parser_set_max_header_size(WEB_HEAD_BYTES_MAX);
    buf_init(&h->name, NAME_SIZE_MAX);
    buf_init(&h->later, 2 * (size_t)LOOP_SCRATCH_BYTES);
    c->state = h;
    begin_request(c);
}

static const char *status_text(unsigned status)
{
    return status == 499 ? "Client Closed Request" : http_status_str((enum http_status)status);
}

/* Of what is no request, or not a whole one in time. */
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
    const struct web_exchange *x = LIST_FIRST(&c->exchanges);
    size_t taken = 0;
    if (x == NULL || !x->complete) {
        taken = http_parser_execute(&h->parser, &SETTINGS, (const char *)data.data, data.size);
        const enum http_errno said = HTTP_PARSER_ERRNO(&h->parser);
        if (said != HPE_OK && said != HPE_PAUSED) {
            give_up(c, said == HPE_HEADER_OVERFLOW    ? 431
                       : said == HPE_CB_message_begin ? 503
                                                      : 400);
            return;
        }
    }
    if (taken < data.size) {
        buf_put(&h->later, data.data + taken, data.size - taken);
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
    begin_request(c);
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

/* A reader that stalls is the connection's affair. */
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
    buf_done(&h->name);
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
