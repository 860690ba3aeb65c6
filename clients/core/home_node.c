#include "clients/core/home_node.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "proto/service.h"

#define HELD_BYTES_MAX ((size_t)16 * GRPC_MESSAGE_BYTES_MAX)

/* One guarded call: the read, and the status calls before and after it. */
struct guard {
    struct home *home;
    struct grpc_channel *channel;
    struct grpc_client_request request;
    struct grpc_client_call **current;
    struct grpc_client_call *read, *question; /* those under way */
    struct buf held;                          /* messages, each behind its size */
    size_t covered;                           /* bytes of them that came before the question */
    bool begun, over; /* the read has begun; the client's on_end was called */
};

static void ask_status(struct guard *g);

bool home_guards(const struct home *home, const char *path)
{
    static const char *const LISTS[] = {METHOD_WATCH, METHOD_ROWS, METHOD_TRIAL_BALANCE,
                                        METHOD_TIMERS, METHOD_ACCOUNTS};
    for (size_t i = 0; home->institution[0] != '\0' && i < sizeof LISTS / sizeof *LISTS; i++) {
        if (strcmp(path, LISTS[i]) == 0) {
            return true;
        }
    }
    return false;
}

void home_explain(const struct home *home, const char *path, const char *why, char *ret,
                  size_t size)
{
    if (home->needed && home_guards(home, path)) {
        snprintf(ret, size,
                 "%.100s; with read access control on, an officer reads this only at a node of %s: "
                 "bring one back, or read as a client",
                 why, home->institution);
    } else {
        snprintf(ret, size, "%s", why);
    }
}

static bool is_home(const struct guard *g)
{
    const struct tls_peer *peer = grpc_channel_peer(g->channel);
    return peer != NULL && strcmp(peer->identity.institution, g->home->institution) == 0;
}

static void finish(struct guard *g, const struct grpc_result *r)
{
    g->over = true;
    if (g->read != NULL) {
        grpc_client_cancel(g->read);
    }
    if (g->question != NULL) {
        grpc_client_cancel(g->question);
    }
    g->home->needed = g->home->needed && r->status != GRPC_OK;
    g->request.on_end(g->request.ctx, r);
}

static void fail(struct guard *g, const char *text)
{
    finish(g, &(struct grpc_result){.status = GRPC_UNAVAILABLE, .text = text});
}

static void release(struct guard *g)
{
    if (g->read == NULL && g->question == NULL) {
        buf_done(&g->held);
        free(g);
    }
}

static void hold(struct guard *g, struct bytes message)
{
    buf_put(&g->held, &message.size, sizeof message.size);
    buf_put_bytes(&g->held, message);
    if (g->held.overflow) {
        fail(g, "it redirects the call without reporting whether read access control is on");
    } else if (g->question == NULL) {
        ask_status(g);
    }
}

static void hand_on(struct guard *g, struct bytes message)
{
    g->home->needed = false;
    g->request.on_message(g->request.ctx, g->read, message);
}

static void on_message(void *ctx, struct grpc_client_call *call, struct bytes message)
{
    struct guard *g = ctx;
    (void)call;
    if (!g->over) {
        (is_home(g) ? hand_on : hold)(g, message);
    }
}

static void on_read(void *ctx, const struct grpc_result *r)
{
    struct guard *g = ctx;
    const bool unary = g->request.on_message == NULL;
    g->read = NULL;
    if (!g->over && r->status == GRPC_OK && unary && !is_home(g)) {
        hold(g, r->message);
    } else if (!g->over && (r->status != GRPC_OK || g->question == NULL)) {
        finish(g, r);
    }
    release(g);
}

static err start_read(struct guard *g, struct errtext *reterr)
{
    struct grpc_client_request q = g->request;
    q.on_message = q.on_message == NULL ? NULL : on_message;
    q.on_end = on_read;
    q.ctx = g;
    TRY(grpc_client_call(g->channel, &q, &g->read, reterr));
    g->begun = true;
    *g->current = g->read;
    return err_ok();
}

/* Access control is off, so this starts the read or delivers the messages that were held. */
static void go_on(struct guard *g, const struct grpc_result *status)
{
    struct grpc_result end = *status;
    struct errtext why;
    if (!g->begun) {
        if (failed(start_read(g, &why))) {
            fail(g, why.text);
        }
        return;
    }
    end.message = bytes_of(NULL, 0);
    for (size_t at = 0, size = 0; at < g->covered; at += sizeof size + size) {
        memcpy(&size, g->held.data + at, sizeof size);
        const struct bytes message = bytes_of(g->held.data + at + sizeof size, size);
        if (g->request.on_message == NULL) {
            end.message = message;
        } else {
            hand_on(g, message);
        }
    }
    if (g->held.size == g->covered && g->read == NULL) {
        finish(g, &end);
        return;
    }
    buf_consume(&g->held, g->covered);
    if (g->held.size > 0) {
        ask_status(g);
    }
}

static void judge(struct guard *g, const struct grpc_result *r)
{
    struct status_reply *status = NULL;
    struct errtext why;
    struct arena a;
    arena_init(&a, (size_t)2 * GRPC_MESSAGE_BYTES_MAX);
    if (r->status != GRPC_OK) {
        finish(g, r);
    } else if (failed(status_reply_decode(r->message, &a, &status, &why))) {
        fail(g, why.text);
    } else if (status->closed_books && !is_home(g)) {
        g->home->needed = true;
        finish(g, &(struct grpc_result){.status = GRPC_UNAVAILABLE,
                                        .text = "it would leave things out",
                                        .from_server = true,
                                        .call = r->call});
    } else {
        go_on(g, r);
    }
    arena_done(&a);
}

static void on_status(void *ctx, const struct grpc_result *r)
{
    struct guard *g = ctx;
    g->question = NULL;
    if (!g->over) {
        judge(g, r);
    }
    release(g);
}

static err start_question(struct guard *g, struct errtext *reterr)
{
    const struct grpc_client_request q = {.path = METHOD_STATUS,
                                          .message = bytes_of("", 0),
                                          .timeout_ns = g->request.timeout_ns,
                                          .on_end = on_status,
                                          .ctx = g};
    TRY(grpc_client_call(g->channel, &q, &g->question, reterr));
    g->covered = g->held.size;
    *g->current = g->question;
    return err_ok();
}

static void ask_status(struct guard *g)
{
    struct errtext why;
    if (failed(start_question(g, &why))) {
        fail(g, why.text);
    }
}

err home_call(struct home *home, struct grpc_channel *channel,
              const struct grpc_client_request *request, struct grpc_client_call **ret_call,
              struct errtext *reterr)
{
    if (!home_guards(home, request->path)) {
        return grpc_client_call(channel, request, ret_call, reterr);
    }
    struct guard *g = mem_new(1, sizeof *g);
    *g = (struct guard){.home = home, .channel = channel, .request = *request, .current = ret_call};
    buf_init(&g->held, HELD_BYTES_MAX);
    const err e = is_home(g) ? start_read(g, reterr) : start_question(g, reterr);
    release(g);
    return e;
}
