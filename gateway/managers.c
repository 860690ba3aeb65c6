#include "gateway/managers.h"

#include <stdlib.h>

#include "base/mem.h"
#include "crypto/random.h"
#include "gateway/http/limits.h"
#include "gateway/response.h"
#include "proto/methods.h"
#include "proto/wire.h"

/* Outlasts a slow upload, and bounds how long a replaced signer keeps the right. */
enum { CACHE_S = 900 };

/* Field numbers, ending with 0. SchemaReply is recursive and has no decoder. */
static const uint32_t SCHEMA_EVENTS_SIGNERS_PARTIES[] = {6, 4, 2, 0};
static const uint32_t KEYS_INSTITUTION[] = {1, 0};
enum { PATH_DEPTH_MAX = 3 };

void managers_init(struct gateway *g)
{
    map_init(&g->managers, random_u64(), random_u64());
}

void managers_done(struct gateway *g)
{
    struct bytes party;
    void *until_ns = NULL;
    for (size_t at = 0; map_next(&g->managers, &at, &party, &until_ns);) {
        free(until_ns);
    }
    map_done(&g->managers);
}

bool managers_include(const struct gateway *g, const char *party)
{
    for (size_t i = 0; i < g->settings->manager_count; i++) {
        if (strcmp(g->settings->managers[i], party) == 0) {
            return true;
        }
    }
    const uint64_t *until_ns = map_get(&g->managers, bytes_text(party));
    return until_ns != NULL && *until_ns > loop_now_ns(g->loop);
}

static bool contains(struct bytes message, const uint32_t *path, const char *text)
{
    struct cursor open[PATH_DEPTH_MAX] = {cursor_of(message)};
    struct wire_field field;
    for (size_t depth = 1; depth > 0;) {
        if (!wire_next(&open[depth - 1], &field)) {
            depth--;
        } else if (field.number != path[depth - 1] || field.type != WIRE_BYTES) {
            continue;
        } else if (depth < PATH_DEPTH_MAX && path[depth] != 0) {
            open[depth++] = cursor_of(field.bytes);
        } else if (bytes_equal(field.bytes, bytes_text(text))) {
            return true;
        }
    }
    return false;
}

static void respond(struct call *c)
{
    response_page(c, bytes_text(managers_include(c->gateway, c->party) ? "{\"manager\":true}"
                                                                       : "{\"manager\":false}"));
}

/* Both requests consist of a name in field 1. */
static void ask(struct call *c, const char *path, struct bytes name,
                void (*on_end)(void *ctx, const struct grpc_result *result))
{
    struct buf message;
    buf_init(&message, wire_bytes_size(1, name.size));
    wire_put_bytes(&message, 1, name);
    const struct grpc_client_request request = {
        .path = path, .message = buf_bytes(&message), .on_end = on_end, .ctx = c};
    const err e = call_ask(c, request, false);
    buf_done(&message);
    if (failed(e)) {
        call_end_unsent(c, e);
    }
}

/* Returns false if it has answered the call. */
static bool confirms(struct call *c, const struct grpc_result *result, const uint32_t *path,
                     const char *text)
{
    c->upstream_call = NULL;
    if (result->status != GRPC_OK) {
        response_result(c, result);
        return false;
    }
    if (!contains(result->message, path, text)) {
        respond(c);
        return false;
    }
    return true;
}

static void on_keys(void *ctx, const struct grpc_result *result)
{
    struct call *c = ctx;
    struct gateway *g = c->gateway;
    if (confirms(c, result, KEYS_INSTITUTION, g->settings->institution)) {
        uint64_t *until_ns = mem_new(1, sizeof *until_ns);
        *until_ns = loop_now_ns(g->loop) + CACHE_S * NS_PER_S;
        free(map_put(&g->managers, bytes_text(c->party), until_ns));
        respond(c);
    }
}

static void on_schema(void *ctx, const struct grpc_result *result)
{
    struct call *c = ctx;
    if (confirms(c, result, SCHEMA_EVENTS_SIGNERS_PARTIES, c->party)) {
        ask(c, METHOD_KEYS, bytes_text(c->party), on_keys);
    }
}

void managers_check(struct call *c, struct bytes contract)
{
    struct rate_limit_session who;
    if (c->session == NULL) {
        response_refuse(c, 401, REASON_DENIED, "this path needs a person's session; sign in");
    } else if (!rate_limit_find_session(&c->gateway->callers, bytes_text(c->session), &who)) {
        response_refuse(c, 0, REASON_SESSION_ENDED,
                        "that session was not opened through this gateway; open another one here");
    } else if (contract.size == 0 || contract.size > NAME_BYTES_MAX) {
        response_refuse(c, 0, REASON_MALFORMED, "name a contract: /manager/CONTRACT");
    } else {
        c->party = mem_text(who.party);
        ask(c, METHOD_SCHEMA, contract, on_schema);
    }
}
