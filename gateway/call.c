#include "gateway/call.h"

#include <stdlib.h>

#include <jansson.h>

#include "base/mem.h"
#include "gateway/http/gzip.h"
#include "gateway/http/limits.h"
#include "gateway/job_queue.h"
#include "gateway/public_queue.h"
#include "gateway/response.h"
#include "gateway/security_events.h"
#include "gateway/watch.h"
#include "proto/persons.h"

static void on_beat(struct loop_timer *timer)
{
    response_keepalive(timer->ctx);
}

struct call *call_new(struct gateway *g, struct web_exchange *x)
{
    struct call *c = mem_new(1, sizeof *c);
    c->gateway = g;
    c->exchange = x;
    web_origin(x, c->address);
    loop_timer_init(&c->beat, on_beat, c);
    return c;
}

void call_free(struct call *c)
{
    upstream_cancel(c->upstream_call);
    watch_free(c->watch);
    job_queue_leave(c->task);
    public_queue_leave(c->public_task);
    loop_timer_stop(c->gateway->loop, &c->beat);
    if (c->caller != NULL) {
        rate_limit_leave(c->caller, c->form != CALL_UNARY);
    }
    if (c->token != NULL) {
        tokens_release(&c->gateway->tokens, c->token);
    }
    if (c->counted) {
        LIST_REMOVE(c, link);
        c->gateway->stream_count--;
    }
    json_decref(c->status);
    free(c->session);
    free(c->party);
    free(c);
}

err call_ask(struct call *c, struct grpc_client_request request, bool low_priority)
{
    const char *const metadata[] = {SESSION_METADATA, c->session, NULL};
    const uint64_t now_ns = loop_now_ns(c->gateway->loop);
    if (c->deadline_ns != 0 && c->deadline_ns <= now_ns) {
        return (err){ERR_TIMEOUT};
    }
    request.timeout_ns = c->deadline_ns == 0 ? 0 : c->deadline_ns - now_ns;
    request.metadata = c->session != NULL ? metadata : NULL;
    return upstream_call(c->upstream, &request, low_priority, &c->upstream_call);
}

void call_end_unsent(struct call *c, err e)
{
    if (err_is(e, ERR_TIMEOUT)) {
        response_fail(c, GRPC_DEADLINE_EXCEEDED, "the deadline has passed");
    } else if (err_is(e, ERR_LIMIT)) {
        response_refuse(c, 413, REASON_TOO_LARGE, "the message is over 4 MiB; send less at once");
    } else {
        response_refuse(c, 0, REASON_BUSY,
                        "too many calls are under way here; try later, or another gateway");
    }
}

void call_end_draining(struct call *c)
{
    if (!c->ended) {
        response_refuse(c, 0, REASON_DRAINING, "this gateway is stopping; ask another one");
    }
}

/* ---- rate limits count a session that is opened here by its party ---- */

static void note_party(struct call *c, struct bytes request)
{
    struct open_request *q = NULL;
    struct arena a;
    arena_init(&a, SESSION_ARENA_MAX);
    if (request.size <= SESSION_MESSAGE_BYTES_MAX &&
        !failed(open_request_decode(request, &a, &q, NULL))) {
        c->party = mem_text(arena_text(&a, q->party));
        c->opening = (struct rate_limit_session){.party = c->party, .auditor = q->auditor};
        memcpy(c->opening.public_key, q->public_key, sizeof q->public_key);
    }
    arena_done(&a);
}

static void note_session(struct call *c, struct bytes reply)
{
    struct open_reply *r = NULL;
    struct arena a;
    arena_init(&a, SESSION_ARENA_MAX);
    if (!failed(open_reply_decode(reply, &a, &r, NULL))) {
        if (c->party[0] == '\0') { /* the node has found the party by its key */
            free(c->party);
            c->opening.party = c->party = mem_text(arena_text(&a, r->party));
        }
        const uint64_t lasts_ms = r->lasts_ms < UINT32_MAX ? r->lasts_ms : UINT32_MAX;
        rate_limit_note_session(&c->gateway->callers, r->session, c->opening,
                                loop_now_ns(c->gateway->loop) + lasts_ms * NS_PER_MS);
    }
    arena_done(&a);
}

/* ---- answers of the node ---- */

static void on_end(void *ctx, const struct grpc_result *result)
{
    struct call *c = ctx;
    c->upstream_call = NULL;
    if (c->party != NULL && result->status == GRPC_OK) {
        note_session(c, result->message);
        security_note(c, SECURITY_SIGN_IN, bytes_text(""));
    } else if (result->status == GRPC_OK && strcmp(c->method->path, METHOD_CLOSE) == 0) {
        security_note(c, SECURITY_SIGN_OUT, bytes_text(""));
    }
    response_result(c, result);
}

/* Handles a message of a stream that cannot be resumed from a position. */
static void on_message(void *ctx, struct grpc_client_call *grpc, struct bytes message)
{
    struct call *c = ctx;
    if (!response_message(c, message, "")) {
        response_fail(c, GRPC_RESOURCE_EXHAUSTED, "the client reads too slowly; retry");
    }
}

void call_start(struct call *c, struct bytes request, struct bytes last_id)
{
    struct gateway *g = c->gateway;
    const bool stream = c->form != CALL_UNARY;
    if (stream) {
        LIST_INSERT_HEAD(&g->streams, c, link);
        g->stream_count++;
        c->counted = true;
    }
    if (c->form == CALL_EVENTS) {
        loop_timer_start(g->loop, &c->beat, CALL_BEAT_NS, CALL_BEAT_NS);
    }
    if (strcmp(c->method->path, METHOD_WATCH) == 0) {
        watch_start(c, request, last_id);
        return;
    }
    if (strcmp(c->method->path, METHOD_SCHEMAS) == 0) {
        struct bytes accepted;
        (void)web_header(c->exchange, WEB_ACCEPT_ENCODING, &accepted);
        c->compresses = gzip_is_accepted(accepted);
    }
    if (strcmp(c->method->path, METHOD_OPEN) == 0) {
        note_party(c, request);
    }
    const struct grpc_client_request ask = {.path = c->method->path,
                                            .message = request,
                                            .on_message = stream ? on_message : NULL,
                                            .on_end = on_end,
                                            .ctx = c};
    const err e = call_ask(c, ask, false);
    if (failed(e)) {
        call_end_unsent(c, e);
    }
}

bool call_reached_node(const struct grpc_result *result)
{
    return result->from_server && result->status != GRPC_UNAVAILABLE;
}

static void on_health(void *ctx, const struct grpc_result *result)
{
    struct call *c = ctx;
    c->upstream_call = NULL;
    if (call_reached_node(result)) {
        response_page(c, bytes_text("{\"status\":\"serving\"}\n"));
    } else {
        struct grpc_result away = *result;
        away.status = GRPC_UNAVAILABLE;
        response_result(c, &away);
    }
}

void call_start_health(struct call *c)
{
    const struct grpc_client_request ask = {
        .path = METHOD_CHALLENGE, .message = bytes_text(""), .on_end = on_health, .ctx = c};
    c->deadline_ns = loop_now_ns(c->gateway->loop) + CALL_HEALTH_MS * NS_PER_MS;
    const err e = call_ask(c, ask, false);
    if (failed(e)) {
        call_end_unsent(c, e);
    }
}

static void on_checkpoint(void *ctx, const struct grpc_result *result)
{
    struct call *c = ctx;
    c->upstream_call = NULL;
    response_tree(c, result, false);
}

static void on_tile(void *ctx, const struct grpc_result *result)
{
    struct call *c = ctx;
    c->upstream_call = NULL;
    response_tree(c, result, true);
}

void call_start_tree(struct call *c, const struct tile_path *which)
{
    struct buf path;
    buf_init(&path, TILE_PATH_BYTES_MAX + 2);
    buf_put_u8(&path, '/');
    tile_path_print(which, &path);
    buf_put_u8(&path, 0);
    const struct grpc_client_request ask = {
        .get = true,
        .path = (const char *)path.data,
        .message = bytes_text(""),
        .on_end = which->kind == TILE_PATH_CHECKPOINT ? on_checkpoint : on_tile,
        .ctx = c};
    const err e = call_ask(c, ask, true);
    buf_done(&path);
    if (failed(e)) {
        call_end_unsent(c, e);
    }
}
