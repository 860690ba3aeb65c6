#include "gateway/route.h"

#include "base/cursor.h"
#include "base/hex.h"
#include "base/mem.h"
#include "clients/core/gateway_status.h"
#include "gateway/http/limits.h"
#include "gateway/job_queue.h"
#include "gateway/json/json.h"
#include "gateway/managers.h"
#include "gateway/openapi.h"
#include "gateway/public_queue.h"
#include "gateway/response.h"
#include "gateway/status.h"
#include "gateway/watch.h"
#include "proto/persons.h"

/* A step that returns false has ended the call. */

static const char *allowed_origin(const struct gateway *g, const struct web_exchange *x)
{
    const struct settings *s = g->settings;
    struct bytes origin;
    for (size_t i = 0; i < s->origin_count && web_header(x, WEB_ORIGIN, &origin); i++) {
        if (strcmp(s->origins[i], "*") == 0 || bytes_equal(origin, bytes_text(s->origins[i]))) {
            return s->origins[i];
        }
    }
    for (size_t i = 0; i < g->network.origin_count && web_header(x, WEB_ORIGIN, &origin); i++) {
        if (bytes_equal(origin, bytes_text(g->network.origins[i]))) {
            return g->network.origins[i];
        }
    }
    return NULL;
}

static bool is_whole(struct call *c, enum web_trouble trouble)
{
    switch (trouble) {
    case WEB_WHOLE:
        return true;
    case WEB_LONG_HEAD:
        response_refuse(c, 431, REASON_TOO_LARGE, "the headers are over 16 KiB, or over 96");
        break;
    case WEB_LONG_BODY:
        response_refuse(c, 413, REASON_TOO_LARGE, "the body is over 4 MiB; send less at once");
        break;
    case WEB_NO_MEMORY:
        response_refuse(c, 0, REASON_BUSY,
                        "too many long requests are under way here; try later, or another gateway");
        break;
    case WEB_TOO_SLOW:
        response_refuse(c, 408, REASON_BUSY, "the request has not arrived in %u s; send it again",
                        c->gateway->settings->request_s);
        break;
    }
    return false;
}

/* ---- what is asked ---- */

static bool take_form(struct call *c)
{
    struct bytes header;
    const bool stream = c->method->server_streams;
    c->allow = stream ? "GET, POST" : "POST";
    if (stream && web_method(c->exchange) == WEB_GET) {
        c->form = CALL_EVENTS;
        c->json = true;
        return true;
    }
    if (web_method(c->exchange) != WEB_POST) {
        response_refuse(c, 405, REASON_MALFORMED, "%s takes %s", c->method->path, c->allow);
        return false;
    }
    (void)web_header(c->exchange, WEB_CONTENT_TYPE, &header);
    const struct bytes type = web_text_take(&header, ';');
    if (web_text_is(type, "application/json")) {
        c->form = stream ? CALL_EVENTS : CALL_UNARY;
        c->json = true;
    } else if (stream && web_text_is(type, "application/connect+json")) {
        c->form = CALL_FRAMES;
        c->json = true;
    } else if (web_text_is(type, stream ? "application/connect+proto" : "application/proto")) {
        c->form = stream ? CALL_FRAMES : CALL_UNARY;
    } else {
        response_refuse(c, 415, REASON_MALFORMED,
                        "content-type: give application/json (curl: --json), or %s; gRPC itself is "
                        "spoken by the node",
                        stream ? "application/connect+json or +proto" : "application/proto");
        return false;
    }
    if ((web_header(c->exchange, WEB_CONTENT_ENCODING, &header) ||
         web_header(c->exchange, WEB_CONNECT_ENCODING, &header)) &&
        !web_text_is(header, "identity")) {
        response_refuse(c, 501, REASON_MALFORMED, "the only encoding is identity: do not compress");
        return false;
    }
    return true;
}

static bool take_deadline_or(struct call *c, uint64_t unary_default_ms)
{
    const bool unary = c->form == CALL_UNARY;
    uint64_t ms = unary ? unary_default_ms : 0;
    struct bytes text;
    if (web_header(c->exchange, WEB_TIMEOUT, &text) &&
        (text.size > 10 || !web_text_number(text, &ms) || ms == 0)) {
        response_refuse(c, 0, REASON_MALFORMED,
                        "connect-timeout-ms: give milliseconds, from 1, in at most ten digits");
        return false;
    }
    ms = unary && ms > CALL_TIMEOUT_MS_MAX ? CALL_TIMEOUT_MS_MAX : ms;
    c->deadline_ns = ms == 0 ? 0 : loop_now_ns(c->gateway->loop) + ms * NS_PER_MS;
    return true;
}

static bool take_deadline(struct call *c)
{
    return take_deadline_or(c, CALL_TIMEOUT_MS);
}

/* A manager's job may archive thousands of documents. */
static bool take_job_deadline(struct call *c, const struct job *job)
{
    return take_deadline_or(c,
                            job->callers == JOB_MANAGERS ? CALL_TIMEOUT_MS_MAX : CALL_TIMEOUT_MS);
}

/* ---- by whom ---- */

/* EventSource can set no header, and a URL stands in logs. A cookie comes by itself with requests
 * of other sites, too: so it counts only for a GET, whose answer these cannot read. */
static bool find_session(const struct call *c, struct bytes *ret)
{
    struct bytes cookies;
    if (web_header(c->exchange, WEB_SESSION, ret)) {
        return true;
    }
    (void)web_header(c->exchange, WEB_COOKIE, &cookies);
    while (web_method(c->exchange) == WEB_GET && cookies.size > 0) {
        struct bytes cookie = web_text_take(&cookies, ';');
        if (bytes_equal(web_text_take(&cookie, '='), bytes_text(SESSION_METADATA))) {
            *ret = cookie;
            return true;
        }
    }
    return false;
}

static bool take_session(struct call *c)
{
    struct bytes session;
    if (!find_session(c, &session)) {
        return true;
    }
    bool plain = session.size <= CALL_SESSION_BYTES_MAX;
    for (size_t i = 0; i < session.size; i++) {
        plain = plain && session.data[i] > ' ' && session.data[i] <= '~';
    }
    if (!plain) {
        response_refuse(c, 0, REASON_MALFORMED,
                        SESSION_METADATA ": give one session, as Persons/Open has answered it");
        return false;
    }
    c->session = mem_new(session.size + 1, 1);
    memcpy(c->session, session.data, session.size);
    return true;
}

/* Returns false for an unknown bearer token. Other authorization schemes are left to a proxy. */
static bool find_token(const struct gateway *g, const struct web_exchange *x, struct token **ret)
{
    struct bytes header;
    (void)web_header(x, WEB_AUTHORIZATION, &header);
    const bool bearer = web_text_is(web_text_take(&header, ' '), "bearer");
    *ret = bearer ? tokens_lookup(&g->tokens, web_text_take(&header, '\n')) : NULL;
    return !bearer || *ret != NULL;
}

/* c->upstream stays NULL if the token is unknown or unusable. */
static void take_token(struct call *c)
{
    struct tokens *tokens = &c->gateway->tokens;
    struct token *token = NULL;
    if (find_token(c->gateway, c->exchange, &token) &&
        (token == NULL || tokens_hold(tokens, token))) {
        c->token = token;
        c->upstream = c->via != NULL  ? c->via->upstream
                      : token != NULL ? token->upstream
                                      : tokens->anonymous;
    }
}

static bool is_within_limits(struct call *c)
{
    struct gateway *g = c->gateway;
    const struct settings *s = g->settings;
    struct caller *caller =
        rate_limit_find(&g->callers, bytes_text(c->session != NULL ? c->session : ""), c->address);
    const bool person = rate_limit_is_person(caller);
    const char *who = person ? "a person" : "an address";
    switch (rate_limit_admit(caller, c->form != CALL_UNARY, loop_now_ns(g->loop))) {
    case RATE_LIMIT_ADMITTED:
        c->caller = caller;
        return true;
    case RATE_LIMIT_TOO_FAST:
        response_refuse(c, 0, REASON_RATE_LIMITED, "%s may make %u calls a second here; slow down",
                        who, person ? s->person_calls_per_s : s->address_calls_per_s);
        break;
    case RATE_LIMIT_TOO_MANY_STREAMS:
        response_refuse(c, 0, REASON_RATE_LIMITED, "%s may have %u streams open here; close one",
                        who, person ? s->person_streams : s->address_streams);
        break;
    }
    return false;
}

static bool admit(struct call *c)
{
    const struct gateway *g = c->gateway;
    if (g->draining) {
        call_end_draining(c);
        return false;
    }
    take_token(c);
    if (c->token == NULL && !is_within_limits(c)) {
        return false;
    }
    if (c->upstream == NULL) {
        response_refuse(c, 401, REASON_DENIED,
                        "this gateway does not know that token; ask its operator");
    } else if (c->via != NULL &&
               !failover_admits(&g->failover, c->via, c->method != NULL ? c->method->path : "",
                                upstream_is_away(g->tokens.anonymous))) {
        response_refuse(c, 0, REASON_BUSY, FAILOVER_PREFIX " serves only %s; use the usual path",
                        g->failover.takes_jobs ? "while /health fails" : "the access log");
    } else if (c->form != CALL_UNARY && g->stream_count >= g->settings->streams_max) {
        response_refuse(c, 0, REASON_BUSY,
                        "this gateway has no place for more streams; try later, or another one");
    }
    return !c->ended;
}

/* ---- the message ---- */

/* Other parameters are refused, or a client that writes ?contract=x would mistake all records for
 * that contract's. */
static bool read_query(struct call *c, struct bytes query, struct buf *ret)
{
    bool good = query.size == 0 || (web_text_is(web_text_take(&query, '='), "message") &&
                                    memchr(query.data, '&', query.size) == NULL);
    for (size_t i = 0; good && i < query.size; i++) {
        uint8_t byte = query.data[i] == '+' ? ' ' : query.data[i];
        if (byte == '%') {
            good = i + 2 < query.size &&
                   !failed(hex_decode(bytes_of(query.data + i + 1, 2), &byte, 1));
            i += 2;
        }
        buf_put_u8(ret, byte);
    }
    if (!good) {
        response_refuse(c, 0, REASON_MALFORMED,
                        "the only parameter is `message`: the request as JSON, percent-encoded");
    }
    return good;
}

static bool read_frame(struct call *c, struct bytes *message)
{
    struct cursor body = cursor_of(*message);
    const uint8_t flag = cursor_u8(&body);
    *message = cursor_sized(&body, WEB_BODY_BYTES_MAX);
    if (flag != 0 || !cursor_done(&body)) {
        response_refuse(c, 0, REASON_MALFORMED,
                        "the body is one frame: a zero, the size in four bytes, the message");
    }
    return !c->ended;
}

static bool read_json(struct call *c, struct bytes json, struct buf *ret)
{
    struct json_fault fault = {.line = 0};
    const err e = json_to_wire(c->method->input, json, ret, &fault);
    if (failed(e)) {
        const bool large = err_is(e, ERR_LIMIT);
        response_refuse(c, large ? 413 : 0, large ? REASON_TOO_LARGE : REASON_MALFORMED,
                        "%s%s%s (line %zu, column %zu)%s%s", fault.path,
                        fault.path[0] != '\0' ? ": " : "", fault.cause, fault.line, fault.column,
                        fault.remedy[0] != '\0' ? "; " : "", fault.remedy);
    }
    return !failed(e);
}

static void pass_on(struct call *c, struct bytes query)
{
    struct bytes message = web_body(c->exchange);
    struct bytes last_id = bytes_text("");
    struct buf text;
    struct buf wire;
    buf_init(&text, WEB_HEAD_BYTES_MAX);
    buf_init(&wire, GRPC_MESSAGE_BYTES_MAX);
    const bool get = web_method(c->exchange) == WEB_GET;
    if (get ? message.size > 0 : query.size > 0) {
        response_refuse(c, 0, REASON_MALFORMED,
                        "the request stands in the body of a POST, or in the URL of a GET");
    } else if (get && read_query(c, query, &text)) {
        message = buf_bytes(&text);
    }
    if (c->form == CALL_EVENTS) {
        (void)web_header(c->exchange, WEB_LAST_EVENT_ID, &last_id);
    }
    if (!c->ended && (c->form != CALL_FRAMES || read_frame(c, &message)) &&
        (!c->json || read_json(c, message, &wire))) {
        message = c->json ? buf_bytes(&wire) : message;
        if (c->form != CALL_UNARY && message.size > WEB_OWN_BYTES) {
            response_refuse(c, 413, REASON_TOO_LARGE, "the request of a stream is over 32 KiB");
        } else {
            call_start(c, message, last_id);
        }
    }
    buf_done(&text);
    buf_done(&wire);
}

/* ---- paths ---- */

static bool admit_reader(struct call *c)
{
    c->allow = "GET, HEAD";
    if (web_method(c->exchange) != WEB_GET && web_method(c->exchange) != WEB_HEAD) {
        response_refuse(c, 405, REASON_MALFORMED, "this page takes GET");
        return false;
    }
    return admit(c);
}

/* Returns false if the path names no part of the Merkle tree (c2sp.org/tlog-tiles). */
static bool serve_tree(struct call *c, struct bytes path)
{
    struct tile_path which;
    if (!bytes_equal(path, bytes_text("/checkpoint")) &&
        !bytes_has_prefix(path, bytes_text("/tile/"))) {
        return false;
    }
    if (failed(tile_path_parse(bytes_of(path.data + 1, path.size - 1), &which))) {
        response_refuse(c, 0, REASON_MALFORMED, "not the name of a tile: see c2sp.org/tlog-tiles");
    } else if (take_deadline(c) && take_session(c) && admit_reader(c)) {
        call_start_tree(c, &which);
    }
    return true;
}

static void serve_manager(struct call *c, struct bytes path)
{
    const size_t prefix = strlen("/manager/");
    if (take_deadline(c) && take_session(c) && admit_reader(c)) {
        managers_check(c, bytes_of(path.data + prefix, path.size - prefix));
    }
}

/* Returns false if no page has that path. `target` includes the query, which may select a file's
 * form. */
static bool serve_page(struct call *c, struct bytes path, struct bytes target)
{
    const struct gateway *g = c->gateway;
    const struct site_file *form = site_find(g->site, target);
    const struct site_file *file = form != NULL ? form : site_find(g->site, path);
    const bool health = bytes_equal(path, bytes_text("/health"));
    const bool status = bytes_equal(path, bytes_text(GATEWAY_STATUS_PATH));
    const bool profile = bytes_equal(path, bytes_text("/profile.json"));
    const bool openapi = bytes_equal(path, bytes_text("/openapi.json"));
    const bool issuer =
        g->issuer.metadata != NULL && bytes_equal(path, bytes_text(ISSUER_METADATA_PATH));
    if (!health && !status && !profile && !openapi && !issuer && file == NULL) {
        return false;
    }
    if (!admit_reader(c)) {
        return true;
    }
    if (health) {
        call_start_health(c);
    } else if (status) {
        gateway_status_start(c);
    } else if (issuer) {
        response_page(c, bytes_text(g->issuer.metadata));
    } else if (openapi) {
        response_page(c, openapi_json);
    } else if (!profile) {
        response_file(c, file);
    } else if (g->public_profile.size > 0) {
        response_page(c, buf_bytes(&g->public_profile));
    } else {
        response_refuse(c, 404, REASON_MALFORMED, "the settings of this gateway name no `profile`");
    }
    return true;
}

/* Returns false unless the path is under /desk/. *ret is NULL if there is no such job. */
static bool find_job(const struct gateway *g, const struct web_exchange *x, const struct job **ret)
{
    const struct bytes desk = bytes_text("/desk/");
    struct bytes target = web_target(x);
    (void)failover_take(&g->failover, &target);
    if (web_method(x) == WEB_OPTIONS || !bytes_has_prefix(target, desk)) {
        return false;
    }
    *ret = job_table_find(bytes_of(target.data + desk.size, target.size - desk.size));
    return true;
}

static bool is_upload(void *ctx, const struct web_exchange *x)
{
    const struct gateway *g = ctx;
    struct token *token = NULL;
    const struct job *job = NULL;
    struct bytes session;
    return find_job(g, x, &job) && find_token(g, x, &token) &&
           job_queue_takes_files(
               g->jobs, job, web_header(x, WEB_SESSION, &session) ? &session : NULL, token != NULL);
}

static const struct public_job *find_public_job(const struct gateway *g,
                                                const struct web_exchange *x)
{
    const struct bytes desk = bytes_text("/desk/");
    const struct bytes target = web_target(x);
    return bytes_has_prefix(target, desk)
               ? public_table_find(g, bytes_of(target.data + desk.size, target.size - desk.size))
               : NULL;
}

static size_t body_max(void *ctx, const struct web_exchange *x)
{
    const struct public_job *job = find_public_job(ctx, x);
    return job != NULL ? job->body_bytes_max : WEB_BODY_BYTES_MAX;
}

static void serve_public(struct call *c, const struct public_job *job, enum web_trouble trouble)
{
    c->is_public = true;
    if (trouble == WEB_LONG_BODY) {
        response_refuse(c, 413, REASON_TOO_LARGE, "%s takes a body of at most %zu bytes", job->name,
                        job->body_bytes_max);
    } else if (take_deadline(c)) {
        public_queue_start(c, job);
    }
}

/* An unauthorized caller is refused as such, even if the body is also too long. */
static void serve_jobs(struct call *c, const struct job *job, enum web_trouble trouble)
{
    struct bytes header;
    c->allow = "POST";
    (void)web_header(c->exchange, WEB_CONTENT_TYPE, &header);
    const struct public_job *public_job = find_public_job(c->gateway, c->exchange);
    c->job_name = job != NULL ? job->name : NULL;
    if (public_job == NULL && !job_queue_offers(c->gateway->jobs, job)) {
        response_refuse(c, 404, REASON_MALFORMED,
                        "this gateway offers no such job; /profile.json names those that it does");
    } else if (web_method(c->exchange) != WEB_POST) {
        response_refuse(c, 405, REASON_MALFORMED, "the desk takes POST");
    } else if (!web_text_is(web_text_take(&header, ';'), "application/json")) {
        response_refuse(c, 415, REASON_MALFORMED,
                        "content-type: give application/json (curl: --json)");
    } else if (public_job != NULL) {
        serve_public(c, public_job, trouble);
    } else if (!take_job_deadline(c, job) || !take_session(c) || !admit(c) ||
               !job_queue_admit(c, job)) {
        return;
    } else if (trouble == WEB_LONG_BODY && job_takes(job, JOB_FILE)) {
        response_refuse(
            c, 413, REASON_TOO_LARGE, "%s",
            is_upload(c->gateway, c->exchange)
                ? "the body is over 64 MiB, which is 48 MiB of files; send fewer at once"
                : "the body is over 4 MiB, which is 3 MiB of files; split the file, or ask to be "
                  "listed in this gateway's `managers`");
    } else if (is_whole(c, trouble)) {
        job_queue_start(c, job);
    }
}

static void serve_options(struct call *c)
{
    struct bytes origin;
    if (c->origin == NULL && web_header(c->exchange, WEB_ORIGIN, &origin)) {
        response_refuse(c, 0, REASON_DENIED,
                        "pages of this origin may not call here; see `origins` in the settings");
    } else {
        response_preflight(c);
    }
}

static void serve(struct call *c, struct bytes target)
{
    struct bytes query = target;
    const struct bytes path = web_text_take(&query, '?');
    c->method = descriptor_find_method(path);
    if (web_method(c->exchange) == WEB_OPTIONS) {
        serve_options(c);
    } else if (bytes_has_prefix(path, bytes_text("/manager/"))) {
        serve_manager(c, path);
    } else if (c->method == NULL && (serve_tree(c, path) || serve_page(c, path, target))) {
        return;
    } else if (c->method == NULL || c->method->client_streams) {
        response_refuse(c, 404, REASON_MALFORMED,
                        "no such method: a path is /concordat.v1.SERVICE/METHOD; /openapi.json has "
                        "all");
    } else if (take_form(c) && take_deadline(c) && take_session(c) && admit(c)) {
        pass_on(c, query);
    }
}

static void *on_request(void *ctx, struct web_exchange *x, enum web_trouble trouble)
{
    struct gateway *g = ctx;
    struct call *c = call_new(g, x);
    c->origin = allowed_origin(g, x);
    struct bytes target = web_target(x);
    c->via = failover_take(&g->failover, &target);
    const struct job *job = NULL;
    if ((trouble == WEB_WHOLE || trouble == WEB_LONG_BODY) && find_job(g, x, &job)) {
        serve_jobs(c, job, trouble);
    } else if (is_whole(c, trouble)) {
        serve(c, target);
    }
    return c;
}

static void on_drained(void *user)
{
    const struct call *c = user;
    if (c->watch != NULL) {
        watch_drained(c->watch);
    }
}

static void on_done(void *user)
{
    call_free(user);
}

const struct web_events route_events = {is_upload, body_max, on_request, on_drained, on_done};
