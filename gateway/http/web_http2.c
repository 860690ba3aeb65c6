/* HTTP/2, over net/h2: an exchange for each stream. */
#include <stdio.h>
#include <stdlib.h>

#include "base/mem.h"
#include "gateway/http/limits.h"
#include "gateway/http/web_core.h"
#include "net/h2_pump.h"

struct http2 {
    struct h2 *h2;
    bool broken; /* its GOAWAY leaves, then the connection ends */
};

static void on_headers(void *ctx, struct h2_stream *stream)
{
    struct web_exchange *x = web_exchange_new(ctx);
    struct bytes name;
    struct bytes value;
    if (x == NULL) {
        h2_stream_reset(stream, H2_REFUSED_STREAM);
        return;
    }
    x->stream = stream;
    h2_stream_set_user(stream, x);
    for (size_t i = 0; h2_stream_header_at(stream, i, &name, &value); i++) {
        struct buf *kept = web_text_is(name, ":path") ? &x->target : web_exchange_header(x, name);
        if (kept != NULL) {
            buf_put_bytes(kept, value);
        } else if (web_text_is(name, ":method")) {
            x->method = web_method_of(value);
        }
    }
    web_exchange_head(x, h2_stream_headers_overflow(stream));
}

static void on_data(void *ctx, struct h2_stream *stream, struct bytes data)
{
    if (h2_stream_user(stream) != NULL) {
        web_exchange_data(h2_stream_user(stream), data);
    }
    h2_stream_consume(stream, data.size);
}

static void on_end(void *ctx, struct h2_stream *stream)
{
    if (h2_stream_user(stream) != NULL) {
        web_exchange_complete(h2_stream_user(stream));
    }
}

static void on_close(void *ctx, struct h2_stream *stream, uint32_t code)
{
    if (h2_stream_user(stream) != NULL) {
        web_exchange_free(h2_stream_user(stream));
    }
}

static const struct h2_events EVENTS = {
    .on_headers = on_headers,
    .on_data = on_data,
    .on_end = on_end,
    .on_close = on_close,
};

static void open_client(struct web_client *c)
{
    struct http2 *h = mem_new(1, sizeof *h);
    h->h2 = h2_new(&(struct h2_options){
        .role = H2_SERVER, .events = &EVENTS, .ctx = c, .streams_max = WEB_STREAMS_MAX});
    c->state = h;
}

static void take_data(struct web_client *c, struct bytes data)
{
    struct http2 *h = c->state;
    if (!h->broken && failed(h2_recv(h->h2, data, loop_now_ns(c->options->loop), NULL))) {
        h->broken = true;
    }
}

/* A piece for each stream that has sent its last one: all take turns, and a stream without a
 * window holds one piece. */
static void hand_over(struct web_exchange *x)
{
    struct web_chunk *chunk = h2_stream_queued(x->stream) == 0 ? web_exchange_next(x) : NULL;
    if (chunk != NULL) {
        const struct bytes data = bytes_of(chunk->data, chunk->size);
        if (failed(h2_stream_write(x->stream, &data, 1))) {
            h2_stream_reset(x->stream, H2_INTERNAL_ERROR);
        }
        free(chunk);
    }
    /* curl drops an answer that is followed by a reset: the request has a moment to end first. */
    const bool lingers =
        !x->complete && loop_now_ns(x->client->options->loop) - x->moved_ns < CONN_LINGER_NS;
    if (x->ended && x->queued == 0 && !lingers) {
        h2_stream_finish(x->stream, NULL, 0);
    }
}

static struct bytes next_out(void *ctx)
{
    const struct web_client *c = ctx;
    const struct http2 *h = c->state;
    const struct bytes out = h2_send(h->h2);
    if (out.size > 0) {
        return out;
    }
    for (struct web_exchange *x = LIST_FIRST(&c->exchanges); x != NULL; x = LIST_NEXT(x, link)) {
        hand_over(x);
    }
    return h2_send(h->h2);
}

static void fill(struct web_client *c)
{
    const struct http2 *h = c->state;
    if (h2_pump(c->conn, loop_scratch(c->options->loop), next_out, c) &&
        (h->broken || h2_is_done(h->h2))) {
        conn_close(c->conn);
    }
}

static void respond(struct web_exchange *x, unsigned status, const struct h2_field *fields,
                    size_t count, size_t size)
{
    struct h2_field all[WEB_FIELDS_MAX + 2];
    char code[16];
    char length[24];
    snprintf(code, sizeof code, "%u", status);
    snprintf(length, sizeof length, "%zu", size);
    all[0] = (struct h2_field){":status", bytes_text(code)};
    memcpy(&all[1], fields, count * sizeof *fields);
    all[count + 1] = (struct h2_field){"content-length", bytes_text(length)};
    h2_respond(x->stream, all, count + (size == WEB_STREAM ? 1 : 2), false);
}

static void each_second(struct web_client *c, uint64_t now_ns)
{
    const struct http2 *h = c->state;
    const uint64_t since_ns = h2_headers_since_ns(h->h2);
    if ((since_ns != 0 && now_ns - since_ns > c->options->request_ns) ||
        (!h2_has_settings(h->h2) && now_ns - c->busy_ns > c->options->request_ns)) {
        conn_abort(c->conn, "a request took too long");
        return;
    }
    for (struct web_exchange *x = LIST_FIRST(&c->exchanges); x != NULL; x = LIST_NEXT(x, link)) {
        const bool waits = x->queued > 0 || h2_stream_queued(x->stream) > 0;
        const uint64_t most_ns = c->options->stall_ns + (waits ? 0 : 2 * CONN_LINGER_NS);
        if ((waits || x->ended) && now_ns - x->moved_ns > most_ns) {
            h2_stream_reset(x->stream, H2_CANCEL);
        }
    }
    h2_tick(h->h2);
    conn_touch(c->conn);
}

static void retire(struct web_client *c)
{
    const struct http2 *h = c->state;
    h2_shutdown(h->h2);
    conn_touch(c->conn);
}

static void close_client(struct web_client *c)
{
    struct http2 *h = c->state;
    h2_free(h->h2);
    free(h);
}

const struct web_protocol web_http2 = {
    .open = open_client,
    .data = take_data,
    .fill = fill,
    .respond = respond,
    .write = web_exchange_queue,
    .second = each_second,
    .retire = retire,
    .close = close_client,
};
