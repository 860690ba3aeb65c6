#include "server/request/sequence.h"

#include <stdlib.h>

#include "base/mem.h"
#include "base/require.h"
#include "proto/block.h"
#include "proto/service.h"
#include "proto/wire.h"
#include "server/disk.h"
#include "server/frames.h"
#include "server/host.h"
#include "server/members/levels.h"
#include "server/parts.h"
#include "server/request/submit.h"
#include "server/service/answers.h"

enum { REPLIES_FIELD = 1, REPLIES_BYTES_MAX = 1 << 20 };

/* A client's call, until each request that was accepted from it has ended. */
struct sequence {
    struct sequence *next, **at;
    struct grpc_call_ref call;
    size_t pending; /* requests, and one while the call is being read */
    size_t reply_bytes;
    struct arena arena;
    struct bytes replies[SEQUENCE_REQUESTS_MAX]; /* encoded; empty: not known to be recorded */
};

/* The new requests of a sequence, in order. */
struct accepted {
    struct node *node;
    struct verify_job *job; /* NULL on a follower */
    struct ledger_cost cost;
    size_t bytes, count;
    struct inflight *requests[SEQUENCE_REQUESTS_MAX];
};

/* ---- the reply ---- */

static void sequence_free(struct sequence *s)
{
    *s->at = s->next;
    if (s->next != NULL) {
        s->next->at = s->at;
    }
    arena_done(&s->arena);
    free(s);
}

static void release(struct node *n, struct sequence *s)
{
    require(s->pending > 0);
    if (--s->pending > 0) {
        return;
    }
    struct grpc_call *call = grpc_server_find(n->grpc, s->call);
    struct buf reply;
    buf_init(&reply, GRPC_MESSAGE_BYTES_MAX);
    for (size_t i = 0; i < SEQUENCE_REQUESTS_MAX && s->replies[i].size > 0; i++) {
        wire_put_bytes(&reply, REPLIES_FIELD, s->replies[i]);
    }
    require(!reply.overflow);
    if (call != NULL) {
        grpc_call_reply(call, buf_bytes(&reply));
    }
    buf_done(&reply);
    sequence_free(s);
}

/* Returns false if the reply is full. */
static bool keep_answer(const struct waiter *w, const struct ledger_answer *answer, bool duplicate)
{
    struct sequence *s = w->sequence;
    struct arena arena;
    struct buf reply;
    arena_init(&arena, GRPC_MESSAGE_BYTES_MAX);
    buf_init(&reply, GRPC_MESSAGE_BYTES_MAX);
    services_answer(answer, duplicate, bytes_of(NULL, 0), &arena, &reply);
    require(!reply.overflow);
    s->reply_bytes += reply.size;
    const bool fits = s->reply_bytes <= REPLIES_BYTES_MAX;
    if (fits) {
        s->replies[w->index] = arena_copy(&s->arena, buf_bytes(&reply));
    }
    buf_done(&reply);
    arena_done(&arena);
    return fits;
}

void sequence_settle(struct node *n, const struct waiter *w, const struct ledger_answer *answer,
                     bool duplicate)
{
    require(w->sequence != NULL && w->index < SEQUENCE_REQUESTS_MAX);
    if (answer != NULL) {
        (void)keep_answer(w, answer, duplicate);
    }
    release(n, w->sequence);
}

void sequences_done(struct node *n)
{
    while (n->sequences != NULL) {
        sequence_free(n->sequences);
    }
}

/* ---- admission ---- */

static struct refusal not_in_sequence(void)
{
    return refusal_of(REASON_BUSY, "it cannot be recorded in this sequence; send it alone");
}

static void refuse_from(struct accepted *all, size_t first)
{
    const struct refusal no = not_in_sequence();
    for (size_t i = first; i < all->count; i++) {
        submit_refuse(all->node, all->requests[i], &no);
    }
}

static void on_verified(struct verify_job *job)
{
    struct accepted *all = job->ctx;
    size_t next = 0;
    for (bool queued = true; queued && next < all->count; next++) {
        queued = submit_verified(all->node, all->requests[next], job->items[next].valid);
    }
    refuse_from(all, next);
    verify_job_free(job);
    free(all);
}

/* Governance has a queue of its own, and another party's queue takes turns with this one. */
static bool may_follow(struct accepted *all, const struct ledger_admission *a, size_t size)
{
    const struct node *n = all->node;
    all->bytes += size + BLOCK_ENVELOPE_OVERHEAD;
    return a->end == LEDGER_ADMIT_OK && !a->governance && !a->is_control &&
           (all->count == 0 || bytes_equal(a->on_behalf, inflight_party(all->requests[0]))) &&
           inflight_find(&n->inflight, a->on_behalf, a->request_id) == NULL &&
           BLOCK_HEADER_SIZE + all->bytes <= BLOCK_BYTES_MAX &&
           ledger_cost_add(n->ledger, &all->cost, &a->cost);
}

/* Returns false if the sequence ends before this request. */
static bool accept_one(struct accepted *all, struct bytes envelope, struct waiter w)
{
    struct node *n = all->node;
    struct arena arena;
    struct ledger_admission a;
    struct refusal no;
    bool accepted = false;
    arena_init(&arena, LEDGER_QUERY_ARENA_MAX);
    ledger_admit(n->ledger, envelope, ledger_head(n->ledger).time_ns, &arena, &a);
    if (a.end == LEDGER_ADMIT_ANSWERED) {
        /* A follower answers from its own state. */
        accepted = w.peer != 0 || keep_answer(&w, &a.answer, true);
    } else if (may_follow(all, &a, envelope.size)) {
        struct inflight *r = submit_track(n, &a, envelope, w, &no);
        accepted = r != NULL;
        if (accepted) {
            (void)inflight_wait(r, w);
            if (all->job != NULL) {
                verify_job_set(all->job, all->count, &a);
            }
            if (w.sequence != NULL) {
                w.sequence->pending++;
            }
            all->requests[all->count++] = r;
        }
    }
    arena_done(&arena);
    return accepted;
}

static bool forward(struct accepted *all)
{
    struct node *n = all->node;
    const uint64_t leader = host_leader(n);
    struct buf frame;
    buf_init(&frame, PEER_FRAME_BYTES_MAX);
    for (size_t i = 0; i < all->count; i++) {
        struct inflight *r = all->requests[i];
        r->forwarded_to = leader;
        r->term = n->term;
        buf_put_u64(&frame, r->token);
        buf_put_sized(&frame, bytes_of(r->envelope, r->envelope_size));
    }
    require(!frame.overflow);
    const struct bytes part = buf_bytes(&frame);
    const bool sent = !failed(peer_send(n->links, leader, FRAME_FORWARD_SEQUENCE, &part, 1));
    buf_done(&frame);
    return sent;
}

/* Hands the requests to the workers or to the leader, and takes ownership of `all`. */
static void pass_on(struct accepted *all)
{
    struct verify_job *job = all->job;
    if (job != NULL && all->count > 0) {
        job->count = all->count;
        job->on_done = on_verified;
        job->ctx = all;
        if (!failed(verify_submit(job))) {
            return;
        }
    }
    if (all->count > 0 && (job != NULL || !forward(all))) {
        refuse_from(all, 0);
    }
    verify_job_free(job);
    free(all);
}

/* Releases that know level 4 know FORWARD_SEQUENCE. The leader never forwards again. */
static bool takes_sequences(struct node *n, bool from_peer)
{
    struct refusal no;
    if (n->draining || n->failing[0] != '\0' || lies_refuse(n, false, &no)) {
        return false;
    }
    if (n->role == CONSENSUS_LEADER) {
        return !disk_refuses(n, false, &no);
    }
    const uint64_t leader = host_leader(n);
    return !from_peer && !n->progress.blocked && leader != 0 && leader != n->id &&
           levels_known_by(n, leader) >= LEVEL_4;
}

static struct accepted *accepted_new(struct node *n, size_t most)
{
    struct accepted *all = mem_new(1, sizeof *all);
    all->node = n;
    all->job = n->role == CONSENSUS_LEADER ? verify_job_new(n->verify, most) : NULL;
    return all;
}

static void begin(struct node *n, struct grpc_call *call, const struct submit_sequence_request *q)
{
    struct sequence *s = mem_new(1, sizeof *s);
    s->call = grpc_call_ref_of(call);
    s->pending = 1;
    arena_init(&s->arena, 2 * REPLIES_BYTES_MAX + ARENA_SLACK);
    s->next = n->sequences;
    s->at = &n->sequences;
    if (s->next != NULL) {
        s->next->at = &s->next;
    }
    n->sequences = s;

    struct accepted *all = accepted_new(n, q->envelope_count);
    struct waiter w = {.call = s->call, .sequence = s};
    const size_t count = takes_sequences(n, false) ? q->envelope_count : 0;
    while (w.index < count && accept_one(all, q->envelopes[w.index], w)) {
        w.index++;
    }
    pass_on(all);
    release(n, s);
}

void sequence_call(struct grpc_call *call, struct bytes message)
{
    struct arena a;
    struct submit_sequence_request *q = NULL;
    struct errtext why;
    arena_init(&a, message.size * 4 + (1 << 20)); /* what proto/service.h may need */
    if (failed(submit_sequence_request_decode(message, &a, &q, &why))) {
        const struct refusal no = refusal_of(REASON_MALFORMED, "%s", why.text);
        refusal_send(call, &no);
    } else if (q->envelope_count > SEQUENCE_REQUESTS_MAX) {
        const struct refusal no =
            refusal_of(REASON_TOO_LARGE, "a sequence has at most %d requests, and this one has %zu",
                       SEQUENCE_REQUESTS_MAX, q->envelope_count);
        refusal_send(call, &no);
    } else {
        begin(grpc_call_server_ctx(call), call, q);
    }
    arena_done(&a);
}

void sequence_forwarded(struct node *n, uint64_t from, struct bytes frame)
{
    struct frame_forward_sequence f;
    if (!frame_forward_sequence_read(frame, &f)) {
        host_frame_refused(n, from, "a malformed sequence of requests");
        return;
    }
    struct accepted *all = accepted_new(n, f.count);
    const struct refusal no = not_in_sequence();
    bool open = takes_sequences(n, true);
    for (size_t i = 0; i < f.count; i++) {
        const struct waiter w = {.peer = from, .token = f.requests[i].token};
        open = open && accept_one(all, f.requests[i].envelope, w);
        if (!open) {
            submit_refuse_waiter(n, &w, &no);
        }
    }
    pass_on(all);
}
