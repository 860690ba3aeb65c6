#include "server/service/clock_calls.h"

#include "base/log.h"
#include "base/require.h"
#include "proto/clocks.h"
#include "server/parts.h"

enum { DECODE_ARENA_BYTES = 1 << 20, REPLY_BYTES_MAX = 1 << 16 };

static void reply_clocks(struct node *n, struct grpc_call *call)
{
    const struct ledger_time *t = &n->clocks.time;
    const struct time_verdict *v = clocks_update(n);
    struct clock_shown clocks[NODES_MAX];
    for (size_t i = 0; i < v->count; i++) {
        clocks[i] = (struct clock_shown){
            .institution = clocks_institution(n, v->clocks[i].institution),
            .clock_ns = v->clocks[i].clock_ns,
            .confirmed_ns = v->clocks[i].confirmed_ns,
        };
    }
    const struct clocks_reply r = {
        .time_ns = t->time_ns,
        .block_ns = ledger_head(n->ledger).time_ns,
        .held_ns = v->held_ns,
        .majority = (uint32_t)ledger_time_majority(t),
        .clocks = clocks,
        .clock_count = v->count,
    };
    struct buf reply;
    buf_init(&reply, REPLY_BYTES_MAX);
    clocks_reply_encode(&r, &reply);
    require(!reply.overflow);
    grpc_call_reply(call, buf_bytes(&reply));
    buf_done(&reply);
}

void clocks_call(struct grpc_call *call, struct bytes message)
{
    struct clocks_request *q = NULL;
    struct errtext why;
    struct arena a;
    arena_init(&a, DECODE_ARENA_BYTES + message.size * 4);
    const err e = clocks_request_decode(message, &a, &q, &why);
    arena_done(&a);
    if (failed(e)) {
        const struct refusal no = refusal_of(REASON_BAD_REQUEST, "%s", why.text);
        refusal_send(call, &no);
        return;
    }
    reply_clocks(grpc_call_server_ctx(call), call);
}

/* The peers count a confirmation for the institution whose node sends it. */
static bool is_own_officer(const struct node *n, const struct tls_peer *peer)
{
    return peer != NULL && peer->identity.kind == IDENTITY_OFFICER &&
           bytes_equal(bytes_text(peer->identity.institution), bytes_text(n->config.institution));
}

void confirm_time_call(struct grpc_call *call, struct bytes message)
{
    struct node *n = grpc_call_server_ctx(call);
    const struct tls_peer *peer = grpc_call_peer(call);
    struct confirm_time_request *q = NULL;
    struct errtext why;
    struct arena a;
    struct refusal no;
    arena_init(&a, DECODE_ARENA_BYTES + message.size * 4);
    const err e = confirm_time_request_decode(message, &a, &q, &why);
    const uint64_t time_ns = failed(e) ? 0 : q->time_ns;
    arena_done(&a);
    if (!is_own_officer(n, peer)) {
        no = refusal_of(REASON_DENIED,
                        "confirming the time at this node needs the certificate of an officer of "
                        "%s; ask your own institution's node (--node)",
                        n->config.institution);
    } else if (failed(e)) {
        no = refusal_of(REASON_BAD_REQUEST, "%s", why.text);
    } else if (!clocks_confirm(n, time_ns)) {
        no = refusal_of(REASON_BAD_REQUEST,
                        "no clock within %llu minutes of that time is ahead of ledger time, so "
                        "there is no such step to confirm; see `concordat clock show`",
                        (unsigned long long)(CLOCK_CONFIRM_WINDOW_NS / NS_PER_S / 60));
    } else {
        log_warn("officer %s confirms that the Unix time is %llu", peer->identity.name,
                 (unsigned long long)(time_ns / NS_PER_S));
        reply_clocks(n, call);
        return;
    }
    refusal_send(call, &no);
}
