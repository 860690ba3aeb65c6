#include "gateway/http/web.h"

#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include "base/map.h"
#include "base/mem.h"
#include "base/require.h"
#include "crypto/random.h"
#include "gateway/http/limits.h"
#include "gateway/http/web_core.h"
#include "net/listener.h"

enum { CHUNK_BYTES = 16 << 10 }; /* a frame of HTTP/2, a record of TLS */

struct web_address_load {
    size_t conns, exchanges;
};

struct web {
    struct web_options options;
    struct listener *listener; /* NULL while draining */
    LIST_HEAD(, web_client) clients;
    struct map places;
    size_t exchanges, shared_in, shared_out, uploads;
    struct loop_timer second, grace;
};

const char *const web_alpn[] = {"h2", "http/1.1", "http/1.0", NULL};

/* ---- texts ---- */

bool web_text_is(struct bytes text, const char *word)
{
    return text.size == strlen(word) &&
           (text.size == 0 || strncasecmp((const char *)text.data, word, text.size) == 0);
}

static struct bytes trim(struct bytes text)
{
    while (text.size > 0 && (text.data[0] == ' ' || text.data[0] == '\t')) {
        text = bytes_of(text.data + 1, text.size - 1);
    }
    while (text.size > 0 && (text.data[text.size - 1] == ' ' || text.data[text.size - 1] == '\t')) {
        text.size--;
    }
    return text;
}

struct bytes web_text_take(struct bytes *text, char separator)
{
    struct bytes first = *text;
    const uint8_t *at = first.size == 0 ? NULL : memchr(first.data, separator, first.size);
    *text = bytes_text("");
    if (at != NULL) {
        *text = bytes_of(at + 1, first.size - (size_t)(at - first.data) - 1);
        first.size = (size_t)(at - first.data);
    }
    return trim(first);
}

bool web_text_number(struct bytes text, uint64_t *ret)
{
    uint64_t number = 0;
    for (size_t i = 0; i < text.size; i++) {
        const unsigned digit = (unsigned)text.data[i] - '0';
        if (digit > 9 || number > (UINT64_MAX - digit) / 10) {
            return false;
        }
        number = number * 10 + digit;
    }
    *ret = number;
    return text.size > 0;
}

/* ---- requests ---- */

enum web_method web_method_of(struct bytes name)
{
    return bytes_equal(name, bytes_text("GET"))       ? WEB_GET
           : bytes_equal(name, bytes_text("HEAD"))    ? WEB_HEAD
           : bytes_equal(name, bytes_text("POST"))    ? WEB_POST
           : bytes_equal(name, bytes_text("OPTIONS")) ? WEB_OPTIONS
                                                      : WEB_OTHER;
}

static size_t beyond_own(size_t size)
{
    return size > WEB_OWN_BYTES ? size - WEB_OWN_BYTES : 0;
}

struct web_exchange *web_exchange_new(struct web_client *c)
{
    struct web *web = c->web;
    if (web->exchanges >= web->options.conns_max * WEB_REQUESTS_PER_CONNECTION ||
        (c->place != NULL &&
         c->place->exchanges >= web->options.conns_per_address_max * WEB_REQUESTS_PER_CONNECTION)) {
        return NULL;
    }
    struct web_exchange *x = mem_new(1, sizeof *x);
    x->client = c;
    x->begun_ns = x->moved_ns = loop_now_ns(web->options.loop);
    buf_init(&x->target, WEB_HEAD_BYTES_MAX);
    for (size_t i = 0; i < WEB_HEADER_COUNT; i++) {
        buf_init(&x->headers[i], WEB_HEAD_BYTES_MAX);
    }
    STAILQ_INIT(&x->out);
    LIST_INSERT_HEAD(&c->exchanges, x, link);
    web->exchanges++;
    if (c->place != NULL) {
        c->place->exchanges++;
    }
    return x;
}

static void forget_request(struct web_exchange *x)
{
    buf_done(&x->target);
    buf_done(&x->body);
    for (size_t i = 0; i < WEB_HEADER_COUNT; i++) {
        buf_done(&x->headers[i]);
    }
}

void web_exchange_free(struct web_exchange *x)
{
    struct web_client *c = x->client;
    struct web *web = c->web;
    if (x->user != NULL) {
        web->options.events->on_done(x->user);
    }
    x->ended = true;
    for (struct web_chunk *chunk; (chunk = web_exchange_next(x)) != NULL;) {
        free(chunk);
    }
    forget_request(x);
    *(x->upload ? &web->uploads : &web->shared_in) -= beyond_own(x->body_size);
    web->exchanges--;
    if (c->place != NULL) {
        c->place->exchanges--;
    }
    c->busy_ns = loop_now_ns(web->options.loop);
    LIST_REMOVE(x, link);
    free(x);
}

struct buf *web_exchange_header(struct web_exchange *x, struct bytes name)
{
#define NAME(name, text) text,
    static const char *const NAMES[] = {WEB_HEADERS(NAME)};
#undef NAME
    for (size_t i = 0; i < WEB_HEADER_COUNT; i++) {
        if (web_text_is(name, NAMES[i])) {
            if (x->has_header[i]) {
                buf_put_text(&x->headers[i], i == WEB_COOKIE ? "; " : ", ");
            }
            x->has_header[i] = true;
            return &x->headers[i];
        }
    }
    return NULL;
}

static void hand_in(struct web_exchange *x, enum web_trouble trouble)
{
    const struct web_options *o = x->client->options;
    if (x->user == NULL) {
        x->user = o->events->on_request(o->ctx, x, trouble);
        require(x->user != NULL);
        require(trouble == WEB_WHOLE || x->ended);
        forget_request(x);
    }
}

void web_exchange_head(struct web_exchange *x, bool cut)
{
    struct bytes text;
    uint64_t size = 0;
    const struct web_options *o = x->client->options;
    x->has_head = true;
    x->upload = !cut && o->events->is_upload(o->ctx, x);
    x->body_max = x->upload ? JOB_BODY_BYTES_MAX
                  : cut     ? WEB_BODY_BYTES_MAX
                            : o->events->body_max(o->ctx, x);
    buf_init(&x->body, x->body_max);
    if (cut) {
        hand_in(x, WEB_LONG_HEAD);
    } else if (web_header(x, WEB_CONTENT_LENGTH, &text) && web_text_number(text, &size) &&
               size > x->body_max) {
        hand_in(x, WEB_LONG_BODY);
    }
}

void web_exchange_data(struct web_exchange *x, struct bytes data)
{
    struct web *web = x->client->web;
    const size_t more = beyond_own(x->body_size + data.size) - beyond_own(x->body_size);
    size_t *shared = x->upload ? &web->uploads : &web->shared_in;
    if (x->body_size + data.size > x->body_max) {
        hand_in(x, WEB_LONG_BODY);
    } else if (*shared + more > (x->upload ? JOB_BODIES_BYTES_MAX : WEB_SHARED_IN_BYTES)) {
        hand_in(x, WEB_NO_MEMORY);
    } else if (x->user == NULL) {
        buf_put_bytes(&x->body, data);
        x->body_size += data.size;
        *shared += more;
    }
}

void web_exchange_complete(struct web_exchange *x)
{
    x->complete = true;
    hand_in(x, WEB_WHOLE);
}

struct bytes web_body(const struct web_exchange *x)
{
    return buf_bytes(&x->body);
}

void web_take_body(struct web_exchange *x, struct buf *ret)
{
    *ret = x->body;
    buf_init(&x->body, x->body_max);
}

enum web_method web_method(const struct web_exchange *x)
{
    return x->method;
}

struct bytes web_target(const struct web_exchange *x)
{
    return buf_bytes(&x->target);
}

bool web_header(const struct web_exchange *x, enum web_header header, struct bytes *ret)
{
    const struct buf *value = &x->headers[header];
    *ret = value->size == 0 ? bytes_text("") : trim(buf_bytes(value));
    return x->has_header[header];
}

void web_origin(const struct web_exchange *x, char ret[ADDRESS_TEXT_SIZE])
{
    const struct web_client *c = x->client;
    struct bytes forwarded;
    if (c->place != NULL || !web_header(x, WEB_FORWARDED_FOR, &forwarded) ||
        !proxies_find_client(c->options->proxies, forwarded, ret)) {
        snprintf(ret, ADDRESS_TEXT_SIZE, "%s", conn_origin(c->conn));
    }
}

/* ---- responses ---- */

static void set_queued(struct web_exchange *x, size_t queued)
{
    struct web *web = x->client->web;
    web->shared_out = web->shared_out - beyond_own(x->queued) + beyond_own(queued);
    x->queued = queued;
}

void web_exchange_queue(struct web_exchange *x, struct bytes data)
{
    if (x->queued == 0) {
        x->moved_ns = loop_now_ns(x->client->options->loop);
    }
    for (size_t at = 0; at < data.size; at += CHUNK_BYTES) {
        const size_t size = data.size - at < CHUNK_BYTES ? data.size - at : CHUNK_BYTES;
        struct web_chunk *chunk = mem_resize(NULL, sizeof *chunk + size, 1);
        chunk->size = size;
        memcpy(chunk->data, data.data + at, size);
        STAILQ_INSERT_TAIL(&x->out, chunk, link);
    }
    set_queued(x, x->queued + data.size);
}

struct web_chunk *web_exchange_next(struct web_exchange *x)
{
    struct web_chunk *chunk = STAILQ_FIRST(&x->out);
    if (chunk == NULL) {
        return NULL;
    }
    STAILQ_REMOVE_HEAD(&x->out, link);
    set_queued(x, x->queued - chunk->size);
    x->moved_ns = loop_now_ns(x->client->options->loop);
    if (x->queued == 0 && !x->ended) {
        x->client->options->events->on_drained(x->user);
    }
    return chunk;
}

void web_respond(struct web_exchange *x, unsigned status, const struct h2_field *fields,
                 size_t count, size_t size)
{
    require(!x->responded);
    require(count <= WEB_FIELDS_MAX);
    x->responded = true;
    x->client->protocol->respond(x, status, fields, count, size);
    conn_touch(x->client->conn);
}

void web_write(struct web_exchange *x, struct bytes data)
{
    require(x->responded);
    require(!x->ended);
    if (data.size > 0 && x->method != WEB_HEAD) {
        x->client->protocol->write(x, data);
        conn_touch(x->client->conn);
    }
}

void web_end(struct web_exchange *x)
{
    require(x->responded);
    require(!x->ended);
    x->ended = true;
    x->client->protocol->write(x, bytes_text(""));
    conn_touch(x->client->conn);
}

size_t web_queued(const struct web_exchange *x)
{
    return x->queued;
}

bool web_fits(const struct web_exchange *x, size_t size, size_t shared_max)
{
    const size_t more = beyond_own(x->queued + size) - beyond_own(x->queued);
    return more == 0 || x->client->web->shared_out + more <= shared_max;
}

/* ---- connections ---- */

static void on_open(struct conn *conn, void *ctx)
{
    /* The client speaks first. */
}

/* HTTP/2 begins with a method that HTTP/1 has not (RFC 9113 3.4), with ALPN and without. */
static void on_data(struct conn *conn, void *ctx, struct bytes data)
{
    static const char PREFACE[] = "PRI ";
    struct web_client *c = ctx;
    if (c->protocol == NULL) {
        const size_t seen = c->preface_size;
        const size_t missing = sizeof PREFACE - 1 - seen;
        const size_t size = data.size < missing ? data.size : missing;
        const bool alike = memcmp(data.data, &PREFACE[seen], size) == 0;
        if (alike && size < missing) {
            c->preface_size += size;
            return;
        }
        c->protocol = alike ? &web_http2 : &web_http1;
        c->protocol->open(c);
        if (seen > 0) {
            c->protocol->data(c, bytes_of(PREFACE, seen));
        }
    }
    c->protocol->data(c, data);
    conn_touch(conn);
}

static void on_fill(struct conn *conn, void *ctx)
{
    struct web_client *c = ctx;
    if (c->protocol != NULL) {
        c->protocol->fill(c);
    }
}

static void stop_if_drained(struct web *web)
{
    if (web->listener == NULL && LIST_EMPTY(&web->clients)) {
        loop_timer_start(web->options.loop, &web->grace, 0, 0);
    }
}

static void on_close(struct conn *conn, void *ctx, const char *reason)
{
    struct web_client *c = ctx;
    struct web *web = c->web;
    if (c->protocol != NULL) {
        c->protocol->close(c);
    }
    require(LIST_EMPTY(&c->exchanges));
    if (c->place != NULL && --c->place->conns == 0) {
        free(map_remove(&web->places, bytes_text(conn_origin(conn))));
    }
    LIST_REMOVE(c, link);
    free(c);
    stop_if_drained(web);
}

static const struct conn_events EVENTS = {on_open, on_data, on_fill, on_close};

static bool on_accept(void *ctx, struct conn *conn)
{
    struct web *web = ctx;
    struct web_address_load *place = NULL;
    if (!proxies_have(web->options.proxies, conn_address(conn))) {
        const struct bytes origin = bytes_text(conn_origin(conn));
        place = map_get(&web->places, origin);
        if (place == NULL) {
            place = mem_new(1, sizeof *place);
            map_put(&web->places, origin, place);
        } else if (place->conns >= web->options.conns_per_address_max) {
            return false;
        }
        place->conns++;
    }
    struct web_client *c = mem_new(1, sizeof *c);
    *c = (struct web_client){.web = web,
                             .options = &web->options,
                             .conn = conn,
                             .place = place,
                             .busy_ns = loop_now_ns(web->options.loop)};
    LIST_INSERT_HEAD(&web->clients, c, link);
    conn_set_events(conn, &EVENTS, c);
    return true;
}

static void look_after(struct web_client *c, uint64_t now_ns)
{
    if (c->protocol == NULL) {
        if (now_ns - c->busy_ns > c->options->request_ns) {
            conn_abort(c->conn, "no request");
        }
        return;
    }
    for (struct web_exchange *x = LIST_FIRST(&c->exchanges); x != NULL; x = LIST_NEXT(x, link)) {
        const uint64_t time_ns = c->options->request_ns * (x->upload ? JOB_BODY_TIMEOUT_FACTOR : 1);
        if (x->has_head && now_ns - x->begun_ns > time_ns) {
            hand_in(x, WEB_TOO_SLOW);
        }
    }
    c->protocol->second(c, now_ns);
    if (LIST_EMPTY(&c->exchanges) && now_ns - c->busy_ns > WEB_IDLE_NS) {
        c->protocol->retire(c);
    }
}

static void on_second(struct loop_timer *timer)
{
    struct web *web = timer->ctx;
    for (struct web_client *c = LIST_FIRST(&web->clients); c != NULL; c = LIST_NEXT(c, link)) {
        look_after(c, loop_now_ns(web->options.loop));
    }
}

/* ---- the server ---- */

static void on_grace(struct loop_timer *timer)
{
    const struct web *web = timer->ctx;
    loop_stop(web->options.loop);
}

err web_new(const struct web_options *options, struct web **ret_web, struct errtext *reterr)
{
    struct web *web = mem_new(1, sizeof *web);
    const struct listener_options o = {
        .loop = options->loop,
        .address = options->address,
        .tls = options->tls,
        .on_accept = on_accept,
        .ctx = web,
        .conns_max = options->conns_max,
        .conns_per_address_max = options->conns_max, /* on_accept knows the proxies */
        .conn = {.events = &EVENTS,
                 .priority = LOOP_PRIORITY_NORMAL,
                 .handshake_timeout_ns = options->request_ns,
                 .stall_timeout_ns = options->stall_ns,
                 .keepalive = true,
                 .fill_bytes = WEB_FILL_BYTES},
    };
    err e = listener_new(&o, &web->listener, reterr);
    if (failed(e)) {
        free(web);
        return e;
    }
    web->options = *options;
    map_init(&web->places, random_u64(), random_u64());
    loop_timer_init(&web->second, on_second, web);
    loop_timer_init(&web->grace, on_grace, web);
    loop_timer_start(options->loop, &web->second, NS_PER_S, NS_PER_S);
    *ret_web = web;
    return e;
}

uint16_t web_port(const struct web *web)
{
    return listener_port(web->listener);
}

void web_set_tls(struct web *web, struct tls_ctx *tls)
{
    listener_set_tls(web->listener, tls);
}

void web_drain(struct web *web)
{
    require(web->listener != NULL);
    listener_free(web->listener);
    web->listener = NULL;
    for (struct web_client *c = LIST_FIRST(&web->clients); c != NULL; c = LIST_NEXT(c, link)) {
        if (c->protocol != NULL) {
            c->protocol->retire(c);
        } else {
            conn_close(c->conn);
        }
    }
    loop_timer_start(web->options.loop, &web->grace, WEB_GRACE_NS, 0);
    stop_if_drained(web);
}

void web_free(struct web *web)
{
    if (web == NULL) {
        return;
    }
    listener_free(web->listener);
    for (struct web_client *c = LIST_FIRST(&web->clients), *next; c != NULL; c = next) {
        struct conn *conn = c->conn;
        next = LIST_NEXT(c, link);
        on_close(conn, c, "");
        conn_free(conn);
    }
    loop_timer_stop(web->options.loop, &web->second);
    loop_timer_stop(web->options.loop, &web->grace);
    map_done(&web->places);
    free(web);
}
