#include "server/request/outcome.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/require.h"
#include "crypto/random.h"
#include "proto/service.h"
#include "server/host.h"
#include "server/parts.h"
#include "server/service/answers.h"
#include "server/service/query.h"

enum { ASKING_MAX = 1024 }; /* at once: each question costs a frame to and from every node */
#define ANSWER_NS (UINT64_C(300) * NS_PER_MS) /* a node answers within milliseconds, or not */
#define PAUSE_NS (UINT64_C(50) * NS_PER_MS)   /* a request on its way takes about that long */
#define PATIENCE_NS (UINT64_C(4) * NS_PER_S)  /* shorter than clients wait */

struct outcome {
    struct read_wait wait; /* first */
    struct node *node;
    struct grpc_call_ref ref;
    struct arena arena;
    struct get_outcome_request *request; /* in the arena */
    struct principal who;
    uint64_t since_ns;

    struct outcome *next, **prev;    /* prev NULL: not in the list */
    struct loop_timer timer;         /* for the answers, or until it asks again */
    uint64_t token;                  /* of the question; 0: none is open */
    uint64_t silent[NODES_MAX];      /* nodes that have not answered it */
    size_t silent_count, open_count; /* of them, those that can hear this node */
    bool clear;                      /* no node has a copy, so the next read is final */
};

static void unlink_outcome(struct outcome *o)
{
    if (o->prev != NULL) {
        *o->prev = o->next;
        if (o->next != NULL) {
            o->next->prev = o->prev;
        }
        o->prev = NULL;
        o->node->outcomes.count--;
    }
}

static void outcome_free(struct outcome *o)
{
    loop_timer_stop(o->node->loop, &o->timer);
    unlink_outcome(o);
    arena_done(&o->arena);
    free(o);
}

/* Ends the call, if it still is there. */
static void refuse(struct outcome *o, const struct refusal *no)
{
    struct grpc_call *call = grpc_server_find(o->node->grpc, o->ref);
    if (call != NULL) {
        grpc_call_set_user(call, NULL);
        refusal_send(call, no);
    }
    outcome_free(o);
}

/* ---- is a copy in flight? ---- */

static bool under_way(const struct node *n, struct bytes party, const uint8_t id[16])
{
    return inflight_find(&n->inflight, party, id) != NULL ||
           abandoned_contains(&n->abandoned, party, id, loop_now_ns(n->loop));
}

static void read_again(struct outcome *o)
{
    loop_timer_stop(o->node->loop, &o->timer);
    unlink_outcome(o);
    o->token = 0;
    reads_begin(o->node, &o->wait);
}

/* A node has a copy, which will be recorded or refused. */
static void wait_for_it(struct outcome *o)
{
    struct node *n = o->node;
    o->token = 0;
    if (loop_now_ns(n->loop) - o->since_ns > PATIENCE_NS) {
        struct refusal no = refusal_of(REASON_UNKNOWN_OUTCOME,
                                       "the request is in flight and not recorded yet; retry");
        refuse(o, &no);
        return;
    }
    loop_timer_start(n->loop, &o->timer, PAUSE_NS, 0);
}

static void nobody_has_it(struct outcome *o)
{
    o->clear = true;
    read_again(o);
}

static void on_timer(struct loop_timer *timer)
{
    struct outcome *o = timer->ctx;
    if (o->token != 0) {
        nobody_has_it(o); /* the answer names the silent nodes */
    } else {
        read_again(o);
    }
}

static void ask_nodes(struct outcome *o)
{
    struct node *n = o->node;
    struct outcomes *all = &n->outcomes;
    const struct get_outcome_request *q = o->request;
    uint64_t ids[NODES_MAX];
    struct buf head;
    if (all->count >= ASKING_MAX) {
        struct refusal no =
            refusal_of(REASON_BUSY, "%d outcome lookups are already in progress", ASKING_MAX);
        refuse(o, &no);
        return;
    }
    o->next = all->first;
    o->prev = &all->first;
    if (o->next != NULL) {
        o->next->prev = &o->next;
    }
    all->first = o;
    all->count++;
    if (under_way(n, q->party, q->request_id)) {
        wait_for_it(o);
        return;
    }
    o->token = ++all->token_last;
    o->silent_count = o->open_count = 0;
    buf_init(&head, 24);
    buf_put_u64(&head, o->token);
    buf_put(&head, q->request_id, sizeof q->request_id);
    const struct bytes parts[] = {buf_bytes(&head), q->party};
    size_t count = peer_ids(n->links, ids);
    for (size_t i = 0; i < count; i++) {
        o->silent[o->silent_count++] = ids[i];
        o->open_count += !failed(peer_send(n->links, ids[i], FRAME_REQUEST_ASK, parts, 2));
    }
    buf_done(&head);
    loop_timer_start(n->loop, &o->timer, o->open_count > 0 ? ANSWER_NS : 0, 0);
}

void outcome_asked(struct node *n, uint64_t from, struct bytes frame)
{
    struct frame_request_ask f;
    struct buf reply;
    if (!frame_request_ask_read(frame, &f)) {
        host_frame_refused(n, from, "a malformed question for a request");
        return;
    }
    buf_init(&reply, 9);
    buf_put_u64(&reply, f.token);
    buf_put_u8(&reply, under_way(n, f.party, f.request_id));
    struct bytes part = buf_bytes(&reply);
    err e = peer_send(n->links, from, FRAME_REQUEST_IS, &part, 1);
    (void)e; /* the other node counts this one as silent */
    buf_done(&reply);
}

void outcome_answered(struct node *n, uint64_t from, struct bytes frame)
{
    struct frame_request_is f;
    struct outcome *o = n->outcomes.first;
    if (!frame_request_is_read(frame, &f)) {
        host_frame_refused(n, from, "a malformed answer about a request");
        return;
    }
    while (o != NULL && (o->token == 0 || o->token != f.token)) {
        o = o->next;
    }
    if (o == NULL) {
        return;
    }
    for (size_t i = 0; i < o->silent_count; i++) {
        if (o->silent[i] == from) {
            o->silent[i] = o->silent[--o->silent_count];
            o->open_count--;
            break;
        }
    }
    if (f.under_way) {
        wait_for_it(o);
    } else if (o->open_count == 0) {
        nobody_has_it(o);
    }
}

/* ---- the answer ---- */

/* Nothing is recorded, and nobody who answers has a copy. */
static struct refusal not_recorded(const struct outcome *o, const struct refusal *no)
{
    char names[200] = "";
    size_t used = 0;
    for (size_t i = 0; i < o->silent_count && used < sizeof names; i++) {
        const struct ledger_node *row = node_row(o->node, o->silent[i]);
        int size = row == NULL ? 0 : (int)row->name.size;
        used += (size_t)snprintf(names + used, sizeof names - used, "%s%.*s", i == 0 ? "" : ", ",
                                 size, row == NULL ? "" : (const char *)row->name.data);
    }
    return o->silent_count == 0
               ? *no
               : refusal_of(no->reason,
                            "%s; a copy at a node that does not answer (%s) may still be recorded, "
                            "until its not_after_ns",
                            no->text, names);
}

static void answer(struct grpc_call *call, const struct ledger_answer *found, struct arena *a)
{
    struct buf reply;
    buf_init(&reply, GRPC_MESSAGE_BYTES_MAX);
    services_answer(found, true, bytes_of(NULL, 0), a, &reply);
    require(!reply.overflow);
    grpc_call_set_user(call, NULL);
    grpc_call_reply(call, buf_bytes(&reply));
    buf_done(&reply);
}

static void look(struct outcome *o, struct grpc_call *call)
{
    const struct get_outcome_request *q = o->request;
    struct ledger_request_id id = {.party = q->party};
    struct refusal no = {.reason = REASON_NONE};
    struct ledger_answer found;
    struct errtext why = {""};
    struct arena a;
    if (!principal_session_ended(&o->who, &no)) {
        access_authorize_outcome(&o->who, q->party, bytes_of(q->request_id, sizeof id.id), &no);
    }
    if (no.reason != REASON_NONE) {
        refuse(o, &no);
        return;
    }
    memcpy(id.id, q->request_id, sizeof id.id);
    arena_init(&a, LEDGER_QUERY_ARENA_MAX);
    err e = query_answer(o->node, &id, &a, &found, &no, &why);
    bool asks = !failed(e) && no.reason != REASON_NONE && !q->local && !o->clear &&
                q->party.size > 0 && q->party.size <= NAME_BYTES_MAX;
    if (asks) {
        ask_nodes(o);
    } else if (failed(e)) {
        grpc_call_set_user(call, NULL);
        refusal_send_failed(call, e, &why);
        outcome_free(o);
    } else if (no.reason != REASON_NONE) {
        no = not_recorded(o, &no);
        refuse(o, &no);
    } else {
        answer(call, &found, &a);
        outcome_free(o);
    }
    arena_done(&a);
}

static void read_ready(struct read_wait *w, const struct refusal *refusal)
{
    struct outcome *o = (struct outcome *)w;
    struct grpc_call *call = grpc_server_find(o->node->grpc, o->ref);
    if (call == NULL) {
        outcome_free(o);
    } else if (refusal != NULL) {
        refuse(o, refusal);
    } else {
        look(o, call);
    }
}

void outcome_call(struct grpc_call *call, struct bytes message)
{
    struct node *n = grpc_call_server_ctx(call);
    struct errtext why;
    struct outcome *o = mem_new(1, sizeof *o);
    o->node = n;
    o->ref = grpc_call_ref_of(call);
    o->who = principal_of(call);
    o->wait.on_ready = read_ready;
    o->since_ns = loop_now_ns(n->loop);
    loop_timer_init(&o->timer, on_timer, o);
    arena_init(&o->arena, LEDGER_QUERY_ARENA_MAX);
    err e = message.size > QUERY_BYTES_MAX
                ? err_fail(&why, ERR_LIMIT, "a query is at most %d bytes", QUERY_BYTES_MAX)
                : get_outcome_request_decode(message, &o->arena, &o->request, &why);
    if (failed(e)) {
        struct refusal no = refusal_of(REASON_BAD_REQUEST, "%s", why.text);
        refuse(o, &no);
        return;
    }
    grpc_call_set_user(call, o);
    (o->request->local ? reads_begin_local : reads_begin)(n, &o->wait);
}

void outcome_cancel(struct grpc_call *call)
{
    struct outcome *o = grpc_call_user(call);
    if (o != NULL) {
        reads_cancel(o->node, &o->wait);
        outcome_free(o);
    }
}

void outcome_init(struct node *n)
{
    /* A reply to a question from before a restart must not match a new question. */
    n->outcomes.token_last = random_u64() >> 1;
}
