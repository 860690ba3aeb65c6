/* Blocking calls, which run the client's loop until the call ends. */
#include <string.h>

#include "base/require.h"
#include "clients/core/call_failures.h"
#include "clients/core/client.h"

struct asking {
    struct arena *arena;
    struct bytes message;
    bool done;
    err e;
    struct client_refusal refusal;
    struct errtext *reterr;
};

static void on_asked(void *ctx, const struct client_result *r)
{
    struct asking *a = ctx;
    a->done = true;
    switch (r->end) {
    case CLIENT_ANSWERED:
        a->message = arena_copy(a->arena, r->message);
        break;
    case CLIENT_REFUSED:
        a->refusal = r->refusal;
        a->e = err_fail(a->reterr, strcmp(r->reason, "BAD_REQUEST") == 0 ? ERR_INVALID : ERR_DENIED,
                        "refused by %s: %s%s%.300s", r->node, r->reason,
                        r->reason[0] == '\0' ? "" : ": ", r->text);
        break;
    case CLIENT_UNKNOWN:
        if (call_is_refused_for_now(r->refusal.reason)) {
            a->refusal = r->refusal;
            a->e = err_fail(a->reterr, ERR_TIMEOUT, "refused until the deadline, last by %.380s",
                            r->text);
            break;
        }
        a->e =
            err_fail(a->reterr, ERR_TIMEOUT, "no node answers; the last one said: %.380s", r->text);
        break;
    }
}

err client_ask(struct client *c, const char *path, const struct buf *message, struct arena *a,
               struct bytes *ret_message, struct errtext *reterr)
{
    struct client_refusal refusal;
    return client_ask_with_reason(c, path, message, a, ret_message, &refusal, reterr);
}

err client_ask_with_reason(struct client *c, const char *path, const struct buf *message,
                           struct arena *a, struct bytes *ret_message,
                           struct client_refusal *ret_refusal, struct errtext *reterr)
{
    struct asking asking = {.arena = a, .e = err_ok(), .reterr = reterr};
    require(!message->overflow);
    struct client_call call = {
        .path = path, .message = buf_bytes(message), .on_done = on_asked, .ctx = &asking};
    client_start(c, &call);
    while (!asking.done) {
        client_turn(c, NS_PER_S);
    }
    if (!failed(asking.e)) {
        *ret_message = asking.message;
    }
    *ret_refusal = asking.refusal;
    return asking.e;
}
