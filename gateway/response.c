#include "gateway/response.h"

#include <stdio.h>
#include <time.h>

#include "base/require.h"
#include "gateway/http/gzip.h"
#include "gateway/http/limits.h"
#include "gateway/json/json.h"
#include "gateway/security_events.h"

enum { FRAME_END = 2, FRAME_HEAD_SIZE = 5, ERROR_BYTES_MAX = 16 << 10 };

/* The node's trailers that are passed on. */
enum { TRAILER_REASON, TRAILER_RETRY, TRAILER_PUSHBACK, TRAILER_COUNT = 6 };
static const char *const TRAILERS[TRAILER_COUNT] = {
    "concordat-reason",      "concordat-retry", "grpc-retry-pushback-ms",
    "concordat-authorities", "concordat-nodes", "concordat-why"};
static const char EXPOSED[] = "concordat-reason, concordat-retry, grpc-retry-pushback-ms, "
                              "concordat-authorities, concordat-nodes, concordat-why, retry-after";
static const char ALLOWED[] = "authorization, concordat-session, concordat-signature, "
                              "connect-protocol-version, connect-timeout-ms, content-type, "
                              "last-event-id, x-user-agent";

/* Connect's name and status of HTTP for each status of gRPC. */
static const struct {
    const char *code;
    unsigned http;
} CODES[GRPC_STATUS_MAX + 1] = {
    [GRPC_OK] = {"ok", 200},
    [GRPC_CANCELLED] = {"canceled", 499},
    [GRPC_UNKNOWN] = {"unknown", 500},
    [GRPC_INVALID_ARGUMENT] = {"invalid_argument", 400},
    [GRPC_DEADLINE_EXCEEDED] = {"deadline_exceeded", 504},
    [GRPC_NOT_FOUND] = {"not_found", 404},
    [GRPC_ALREADY_EXISTS] = {"already_exists", 409},
    [GRPC_PERMISSION_DENIED] = {"permission_denied", 403},
    [GRPC_RESOURCE_EXHAUSTED] = {"resource_exhausted", 429},
    [GRPC_FAILED_PRECONDITION] = {"failed_precondition", 400},
    [GRPC_ABORTED] = {"aborted", 409},
    [GRPC_OUT_OF_RANGE] = {"out_of_range", 400},
    [GRPC_UNIMPLEMENTED] = {"unimplemented", 501},
    [GRPC_INTERNAL] = {"internal", 500},
    [GRPC_UNAVAILABLE] = {"unavailable", 503},
    [GRPC_DATA_LOSS] = {"data_loss", 500},
    [GRPC_UNAUTHENTICATED] = {"unauthenticated", 401},
};

/* How a call ends. */
struct verdict {
    enum grpc_status status;
    unsigned http;
    const char *text;
    struct bytes trailers[TRAILER_COUNT]; /* empty: there is none */
};

/* ---- heads ---- */

struct head {
    struct h2_field fields[WEB_FIELDS_MAX];
    size_t count;
    bool kept;      /* by caches, which ask each time whether it still holds */
    bool immutable; /* any cache may keep it without asking */
};

static void add(struct head *h, const char *name, const char *value)
{
    require(h->count < WEB_FIELDS_MAX);
    h->fields[h->count++] = (struct h2_field){name, bytes_text(value)};
}

static void respond(struct call *c, unsigned http, struct head *h, size_t size)
{
    char date[40];
    struct tm parts;
    const time_t now = time(NULL);
    if (strftime(date, sizeof date, "%a, %d %b %Y %T GMT", gmtime_r(&now, &parts)) > 0) {
        add(h, "date", date);
    }
    add(h, "cache-control",
        h->immutable ? "public, max-age=31536000, immutable"
        : h->kept    ? "no-cache"
                     : "no-store");
    add(h, "x-content-type-options", "nosniff");
    if (c->gateway->tls != NULL) {
        add(h, "strict-transport-security", "max-age=31536000"); /* a year (RFC 6797) */
    }
    if (h->kept) {
        add(h, "vary", "origin, accept-encoding");
    } else if (c->gateway->settings->origin_count + c->gateway->network.origin_count > 0) {
        add(h, "vary", "origin");
    }
    if (c->origin != NULL) {
        add(h, "access-control-allow-origin", c->origin);
        add(h, "access-control-expose-headers", EXPOSED);
    }
    c->responded = true;
    metrics_count_response(&c->gateway->metrics, http);
    web_respond(c->exchange, http, h->fields, h->count, size);
}

static void begin_stream(struct call *c)
{
    struct head h = {.count = 0};
    if (c->responded) {
        return;
    }
    add(&h, "content-type",
        c->form == CALL_EVENTS ? "text/event-stream"
        : c->json              ? "application/connect+json"
                               : "application/connect+proto");
    add(&h, "x-accel-buffering", "no"); /* nginx hands on what comes */
    respond(c, 200, &h, WEB_STREAM);
}

/* Logs nothing that the caller or the node has written. */
static void end(struct call *c, enum grpc_status status)
{
    log_debug("%s: %s", c->method != NULL ? c->method->path : "no method", CODES[status].code);
    upstream_cancel(c->upstream_call);
    c->upstream_call = NULL;
    c->ended = true;
    loop_timer_stop(c->gateway->loop, &c->beat);
    web_end(c->exchange);
}

static void send_whole(struct call *c, const struct verdict *v, const char *type, struct bytes body)
{
    struct head h = {.count = 0};
    struct buf compressed;
    buf_init(&compressed, body.size + 1);
    add(&h, "content-type", type);
    if (c->compresses && gzip_compress(body, GZIP_FAST, &compressed)) {
        add(&h, "content-encoding", "gzip");
        body = buf_bytes(&compressed);
    }
    for (size_t i = 0; i < TRAILER_COUNT; i++) {
        if (v->trailers[i].size > 0) {
            h.fields[h.count++] = (struct h2_field){TRAILERS[i], v->trailers[i]};
        }
    }
    if (v->http == 429) {
        add(&h, "retry-after", "1");
    } else if (v->http == 401) {
        add(&h, "www-authenticate", "Bearer");
    } else if (v->http == 405) {
        add(&h, "allow", c->allow);
    }
    respond(c, v->http, &h, body.size);
    web_write(c->exchange, body);
    buf_done(&compressed);
    end(c, v->status);
}

/* ---- ends ---- */

static void put_error(const struct verdict *v, struct buf *b)
{
    buf_printf(b, "{\"code\":\"%s\",\"message\":", CODES[v->status].code);
    json_put_quoted(b, bytes_text(v->text));
    for (size_t i = TRAILER_REASON; i <= TRAILER_RETRY; i++) {
        if (v->trailers[i].size > 0) {
            buf_put_text(b, i == TRAILER_REASON ? ",\"reason\":" : ",\"retry\":");
            json_put_quoted(b, v->trailers[i]);
        }
    }
    buf_put_text(b, "}");
}

static void put_stream_end(const struct verdict *v, struct buf *b)
{
    size_t count = 0;
    buf_put_text(b, v->status == GRPC_OK ? "{" : "{\"error\":");
    if (v->status != GRPC_OK) {
        put_error(v, b);
    }
    for (size_t i = 0; i < TRAILER_COUNT; i++) {
        if (v->trailers[i].size > 0) {
            buf_put_text(b, count > 0 || v->status != GRPC_OK ? "," : "");
            buf_printf(b, "%s\"%s\":[", count++ == 0 ? "\"metadata\":{" : "", TRAILERS[i]);
            json_put_quoted(b, v->trailers[i]);
            buf_put_text(b, "]");
        }
    }
    buf_put_text(b, count > 0 ? "}}" : "}");
}

static void begin_frame(struct buf *b, uint8_t flag)
{
    buf_put_u8(b, flag);
    buf_put_u32(b, 0);
}

static void end_frame(struct buf *b)
{
    const size_t size = b->size - FRAME_HEAD_SIZE;
    for (size_t i = 1; i < FRAME_HEAD_SIZE; i++) {
        b->data[i] = (uint8_t)(size >> (8 * (FRAME_HEAD_SIZE - 1 - i)));
    }
}

/* EventSource gives up at any status but 200: so what may pass by itself comes as an event. */
static bool ends_in_stream(const struct call *c, const struct verdict *v)
{
    return c->form == CALL_FRAMES || (c->form == CALL_EVENTS && (c->responded || v->http == 200 ||
                                                                 v->http == 429 || v->http >= 500));
}

static void conclude(struct call *c, const struct verdict *v)
{
    struct buf b;
    security_note_error(c, v->trailers[TRAILER_REASON]);
    buf_init(&b, ERROR_BYTES_MAX);
    if (!ends_in_stream(c, v)) {
        put_error(v, &b);
        buf_put_text(&b, "\n");
        send_whole(c, v, "application/json", buf_bytes(&b));
    } else {
        if (c->form == CALL_FRAMES) {
            begin_frame(&b, FRAME_END);
            put_stream_end(v, &b);
            end_frame(&b);
        } else {
            buf_put_text(&b, "event: end\ndata: ");
            put_stream_end(v, &b);
            buf_put_text(&b, "\n\n");
        }
        begin_stream(c);
        web_write(c->exchange, buf_bytes(&b));
        end(c, v->status);
    }
    buf_done(&b);
}

void response_fail(struct call *c, enum grpc_status status, const char *text)
{
    conclude(c, &(struct verdict){.status = status, .http = CODES[status].http, .text = text});
}

void response_refuse(struct call *c, unsigned http, enum reason reason, const char *fmt, ...)
{
    char text[2 * GRPC_TEXT_BYTES_MAX];
    va_list arguments;
    va_start(arguments, fmt);
    vsnprintf(text, sizeof text, fmt, arguments);
    va_end(arguments);
    struct verdict v = {.status = (enum grpc_status)reason_grpc_status(reason), .text = text};
    if (http == 401) {
        v.status = GRPC_UNAUTHENTICATED;
    } else if (http == 404 || http == 405 || http == 501) {
        v.status = GRPC_UNIMPLEMENTED;
    }
    v.http = http != 0 ? http : CODES[v.status].http;
    v.trailers[TRAILER_REASON] = bytes_text(reason_name(reason));
    v.trailers[TRAILER_RETRY] = bytes_text(retry_name(reason_retry(reason)));
    conclude(c, &v);
}

/* ---- messages ---- */

/* Returns false if it has ended the call. */
static bool put_message(struct call *c, struct bytes message, struct buf *b)
{
    struct errtext why;
    if (!c->json) {
        buf_put_bytes(b, message);
        return true;
    }
    const err e = json_from_wire(c->method->output, message, b, &why);
    if (failed(e)) {
        (void)err_wrapf(&why, e, "the node's answer cannot be written as JSON; ask for protobuf");
        response_fail(c, GRPC_INTERNAL, why.text);
    }
    return !failed(e);
}

static void send_reply(struct call *c, const struct verdict *v, struct bytes message)
{
    struct buf b;
    buf_init(&b, WEB_SHARED_OUT_BYTES / 2);
    if (put_message(c, message, &b)) {
        buf_put_text(&b, c->json ? "\n" : "");
        if (web_fits(c->exchange, b.size, WEB_SHARED_OUT_BYTES)) {
            send_whole(c, v, c->json ? "application/json" : "application/proto", buf_bytes(&b));
        } else {
            response_fail(c, GRPC_RESOURCE_EXHAUSTED,
                          "the node has answered, but too many long answers wait for their readers "
                          "here; retry later, or use another gateway");
        }
    }
    buf_done(&b);
}

void response_result(struct call *c, const struct grpc_result *result)
{
    char text[GRPC_TEXT_BYTES_MAX + 64];
    const enum grpc_status status =
        (unsigned)result->status <= GRPC_STATUS_MAX ? result->status : GRPC_UNKNOWN;
    struct verdict v = {.status = status, .http = CODES[status].http, .text = text};
    snprintf(text, sizeof text, "%s%s",
             result->from_server ? "" : "the gateway has no answer from its node: ", result->text);
    for (size_t i = 0; i < TRAILER_COUNT && result->from_server; i++) {
        struct bytes value;
        if (!failed(grpc_client_trailer(result->call, TRAILERS[i], &value)) &&
            value.size <= GRPC_TRAILER_BYTES_MAX) {
            v.trailers[i] = value;
        }
    }
    if (c->form == CALL_UNARY && status == GRPC_OK) {
        send_reply(c, &v, result->message);
    } else {
        conclude(c, &v);
    }
}

bool response_message(struct call *c, struct bytes message, const char *id)
{
    struct buf b;
    bool fits = true;
    buf_init(&b, WEB_SHARED_OUT_BYTES / 2);
    if (c->form == CALL_FRAMES) {
        begin_frame(&b, 0);
    } else {
        buf_printf(&b, "%s%s%sdata: ", id[0] != '\0' ? "id: " : "", id, id[0] != '\0' ? "\n" : "");
    }
    if (put_message(c, message, &b)) {
        if (c->form == CALL_FRAMES) {
            end_frame(&b);
        } else {
            buf_put_text(&b, "\n\n");
        }
        /* Half of what all share stays with unary calls. */
        fits = web_queued(c->exchange) < WEB_OWN_BYTES &&
               web_fits(c->exchange, b.size, WEB_SHARED_OUT_BYTES / 2);
    }
    if (fits && !c->ended) {
        begin_stream(c);
        web_write(c->exchange, buf_bytes(&b));
    }
    buf_done(&b);
    return fits;
}

void response_keepalive(struct call *c)
{
    if (web_queued(c->exchange) == 0) {
        begin_stream(c);
        web_write(c->exchange, bytes_text(":\n\n"));
    }
}

void response_page(struct call *c, struct bytes json)
{
    if (web_fits(c->exchange, json.size, WEB_SHARED_OUT_BYTES / 4)) {
        send_whole(c, &(struct verdict){.http = 200}, "application/json", json);
    } else {
        response_refuse(c, 0, REASON_BUSY, "too many answers wait for their readers; try later");
    }
}

void response_job(struct call *c, struct bytes json)
{
    if (web_fits(c->exchange, json.size, WEB_SHARED_OUT_BYTES)) {
        send_whole(c, &(struct verdict){.http = 200}, "application/json", json);
    } else {
        response_fail(c, GRPC_RESOURCE_EXHAUSTED,
                      "the job is done, but too many long answers wait for their readers here; "
                      "retry later, or use another gateway");
    }
}

/* A proxy that compresses makes a tag weak, which counts here (RFC 9110 13.1.2). */
static bool has_already(const struct call *c, const char *tag)
{
    struct bytes tags;
    (void)web_header(c->exchange, WEB_IF_NONE_MATCH, &tags);
    while (tags.size > 0) {
        struct bytes one = web_text_take(&tags, ',');
        if (bytes_has_prefix(one, bytes_text("W/"))) {
            one = bytes_of(one.data + 2, one.size - 2);
        }
        if (bytes_equal(one, bytes_text(tag)) || bytes_equal(one, bytes_text("*"))) {
            return true;
        }
    }
    return false;
}

void response_file(struct call *c, const struct site_file *f)
{
    struct head h = {.kept = true};
    struct bytes accepted;
    (void)web_header(c->exchange, WEB_ACCEPT_ENCODING, &accepted);
    const struct site_variant *v = site_negotiate(f, accepted);
    const bool known = has_already(c, v->tag);
    if (!known && !web_fits(c->exchange, v->content.size, WEB_SHARED_OUT_BYTES / 2)) {
        response_refuse(c, 0, REASON_BUSY, "too many answers wait for their readers; try later");
        return;
    }
    add(&h, "content-type", f->type);
    if (v == &f->gzip) {
        add(&h, "content-encoding", "gzip");
    }
    add(&h, "etag", v->tag);
    add(&h, "content-security-policy", (const char *)c->gateway->policy.data);
    add(&h, "referrer-policy", "no-referrer");
    add(&h, "cross-origin-opener-policy", "same-origin");
    respond(c, known ? 304 : 200, &h, v->content.size);
    web_write(c->exchange, known ? bytes_text("") : buf_bytes(&v->content));
    end(c, GRPC_OK);
}

void response_tree(struct call *c, const struct grpc_result *result, bool tile)
{
    const struct bytes body = result->message;
    if (result->status != GRPC_OK) {
        response_result(c, result);
        return;
    }
    if (!web_fits(c->exchange, body.size, WEB_SHARED_OUT_BYTES / 4)) {
        response_refuse(c, 0, REASON_BUSY, "too many answers wait for their readers; try later");
        return;
    }
    /* A shared cache must not keep what was read with credentials. */
    const bool binary = tile && result->http_status == 200;
    struct head h = {.immutable = binary && c->token == NULL && c->session == NULL};
    add(&h, "content-type", binary ? "application/octet-stream" : "text/plain; charset=utf-8");
    respond(c, result->http_status, &h, body.size);
    web_write(c->exchange, body);
    end(c, result->http_status == 200 ? GRPC_OK : GRPC_UNKNOWN);
}

void response_preflight(struct call *c)
{
    struct head h = {.count = 0};
    add(&h, "allow", "GET, HEAD, POST, OPTIONS");
    if (c->origin != NULL) {
        add(&h, "access-control-allow-methods", "GET, POST");
        add(&h, "access-control-allow-headers", ALLOWED);
        add(&h, "access-control-max-age", "7200");
    }
    respond(c, 200, &h, 0);
    end(c, GRPC_OK);
}
