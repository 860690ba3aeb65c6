#include "server/service/reads.h"

#include <stdlib.h>

#include "base/cursor.h"
#include "base/mem.h"
#include "base/require.h"
#include "crypto/random.h"
#include "server/frames.h"
#include "server/host.h"
#include "server/parts.h"

static void put(struct node *n, struct read_queue *q, struct read_wait *w)
{
    w->in = q;
    w->next = NULL;
    w->prev = q->last;
    *(q->last == NULL ? &q->first : &q->last->next) = w;
    q->last = w;
    n->reads.count++;
    n->reads.peer_count += w->peer != 0;
}

static struct bytes token_key(const struct read_wait *w)
{
    return bytes_of((const uint8_t *)&w->token, sizeof w->token);
}

static void take(struct node *n, struct read_wait *w)
{
    struct read_queue *q = w->in;
    if (q == &n->reads.waiting) {
        (void)map_remove(&n->reads.tokens, token_key(w));
    }
    *(w->prev == NULL ? &q->first : &w->prev->next) = w->next;
    *(w->next == NULL ? &q->last : &w->next->prev) = w->prev;
    w->in = NULL;
    n->reads.count--;
    n->reads.peer_count -= w->peer != 0;
}

static void settle(struct node *n, struct read_wait *w, bool ok)
{
    take(n, w);
    w->state = ok ? READ_READY : READ_FAILED;
    put(n, &n->reads.settled, w);
    loop_post(n->loop, &n->reads_task);
}

/* Whether it can be served from this state; else it waits on. */
static bool is_whole(struct node *n, struct read_wait *w)
{
    const uint64_t had = n->reads.had;
    if (w->state != READ_READY || ledger_head(n->ledger).height >= had) {
        return true;
    }
    take(n, w);
    w->state = READ_REACHING;
    w->height = had;
    w->since_ns = loop_now_ns(n->loop);
    put(n, &n->reads.waiting, w);
    return false;
}

/* Calls those that are settled; each may begin or cancel others. A query may take milliseconds, and
 * thousands may be confirmed at once: what does not fit this slice is served in the next turn,
 * which the confirmation covers as well. */
static void call_settled(struct loop_task *task)
{
    struct node *n = task->ctx;
    uint64_t until_ns = clock_monotonic_ns(&n->clock) + APPLY_SLICE_NS;
    while (n->reads.settled.first != NULL) {
        struct read_wait *w = n->reads.settled.first;
        struct refusal no = {.reason = REASON_NONE};
        if (!is_whole(n, w)) {
            continue;
        }
        if (w->state == READ_FAILED && n->progress.blocked) {
            no = refusal_of(REASON_NO_LEADER, "this node cannot %s; ask another one",
                            n->progress.cause);
        } else if (w->state == READ_FAILED) {
            no = refusal_of(REASON_NO_LEADER,
                            "no majority confirmed this read; try again, or read locally");
        } else if (w->state == READ_CROWDED) {
            no = refusal_of(REASON_BUSY, "%d reads are waiting already", READS_MAX);
        }
        take(n, w);
        w->on_ready(w, no.reason == REASON_NONE ? NULL : &no);
        if (clock_monotonic_ns(&n->clock) >= until_ns) {
            loop_post(n->loop, &n->reads_task);
            return;
        }
    }
}

void reads_init(struct node *n)
{
    loop_task_init(&n->reads_task, call_settled, n);
    /* An answer that was on its way when this node stopped must not fit a read of its next life. */
    n->reads.token_last = random_u64() >> 1;
    map_init(&n->reads.tokens, random_u64(), random_u64());
}

static struct read_wait *find_token(struct node *n, uint64_t token)
{
    return map_get(&n->reads.tokens, bytes_of((const uint8_t *)&token, sizeof token));
}

static void ask_leader(struct node *n, struct read_wait *w)
{
    struct buf frame;
    uint64_t leader = host_leader(n);
    buf_init(&frame, 8);
    buf_put_u64(&frame, w->token);
    struct bytes part = buf_bytes(&frame);
    w->state = READ_ASKED;
    w->asked = leader;
    if (leader == 0 || leader == n->id || n->progress.blocked ||
        failed(peer_send(n->links, leader, FRAME_READ, &part, 1))) {
        settle(n, w, false);
    }
    buf_done(&frame);
}

/* Whether there is room for one more; else it is settled. */
static bool has_room(struct node *n, struct read_wait *w)
{
    bool crowded =
        n->reads.count >= READS_MAX || (w->peer != 0 && n->reads.peer_count >= READS_MAX / 2);
    if (crowded) {
        w->state = READ_CROWDED;
        put(n, &n->reads.settled, w);
        loop_post(n->loop, &n->reads_task);
    }
    return !crowded;
}

void reads_begin(struct node *n, struct read_wait *w)
{
    w->token = ++n->reads.token_last;
    w->since_ns = loop_now_ns(n->loop);
    w->state = READ_CONFIRMING;
    if (!has_room(n, w)) {
        return;
    }
    put(n, &n->reads.waiting, w);
    (void)map_put(&n->reads.tokens, token_key(w), w);
    if (n->role == CONSENSUS_LEADER) {
        if (w->peer != 0) {
            consensus_awaited(n->consensus);
        }
        if (consensus_read(n->consensus, w->token) != CONSENSUS_OK) {
            settle(n, w, false);
        }
    } else if (w->peer != 0) {
        settle(n, w, false); /* Asked by another node, which thought that this one leads. */
    } else {
        ask_leader(n, w);
    }
}

void reads_begin_local(struct node *n, struct read_wait *w)
{
    if (has_room(n, w)) {
        w->state = READ_READY;
        put(n, &n->reads.settled, w);
        loop_post(n->loop, &n->reads_task);
    }
}

void reads_cancel(struct node *n, struct read_wait *w)
{
    if (w->in != NULL) {
        take(n, w);
    }
}

void reads_confirmed(struct node *n, uint64_t token, bool ok)
{
    struct read_wait *w = find_token(n, token);
    if (w != NULL && w->state == READ_CONFIRMING) {
        settle(n, w, ok);
    }
}

/* A read on behalf of another node. */
struct peer_read {
    struct read_wait wait;
    struct node *node;
};

static void peer_read_ready(struct read_wait *w, const struct refusal *refusal)
{
    struct peer_read *r = (struct peer_read *)w;
    struct node *n = r->node;
    struct buf frame;
    buf_init(&frame, 17);
    buf_put_u64(&frame, w->peer_token);
    buf_put_u8(&frame, refusal == NULL);
    buf_put_u64(&frame, ledger_head(n->ledger).height);
    struct bytes part = buf_bytes(&frame);
    err e = peer_send(n->links, w->peer, FRAME_READY, &part, 1);
    (void)e; /* The other node gives up by itself. */
    buf_done(&frame);
    free(r);
}

void reads_asked(struct node *n, uint64_t from, struct bytes frame)
{
    uint64_t token = 0;
    if (!frame_read_read(frame, &token)) {
        host_frame_refused(n, from, "a malformed read");
        return;
    }
    struct peer_read *r = mem_new(1, sizeof *r);
    r->node = n;
    r->wait = (struct read_wait){.on_ready = peer_read_ready, .peer = from, .peer_token = token};
    reads_begin(n, &r->wait);
}

void reads_answered(struct node *n, uint64_t from, struct bytes frame)
{
    struct frame_ready f;
    if (!frame_ready_read(frame, &f)) {
        host_frame_refused(n, from, "a malformed answer to a read");
        return;
    }
    struct read_wait *w = find_token(n, f.token);
    if (w == NULL || w->state != READ_ASKED || w->asked != from) {
        return; /* Nobody but the leader that was asked may say what this read must see. */
    }
    w->height = f.height;
    w->state = READ_REACHING;
    if (!f.ok) {
        settle(n, w, false);
    } else if (ledger_head(n->ledger).height >= f.height) {
        settle(n, w, true);
    }
}

void reads_hold(struct node *n)
{
    const uint64_t height = ledger_head(n->ledger).height;
    n->reads.had = height > n->reads.had ? height : n->reads.had;
}

void reads_reached(struct node *n)
{
    uint64_t height = ledger_head(n->ledger).height;
    for (struct read_wait *w = n->reads.waiting.first, *next; w != NULL; w = next) {
        next = w->next;
        if (w->state == READ_REACHING && height >= w->height) {
            settle(n, w, true);
        }
    }
}

void reads_fail_all(struct node *n)
{
    for (struct read_wait *w = n->reads.waiting.first, *next; w != NULL; w = next) {
        next = w->next;
        if (w->state == READ_ASKED || w->state == READ_CONFIRMING) {
            settle(n, w, false);
        }
    }
}

void reads_link_lost(struct node *n, uint64_t peer)
{
    for (struct read_wait *w = n->reads.waiting.first, *next; w != NULL; w = next) {
        next = w->next;
        if (w->state == READ_ASKED && w->asked == peer) {
            settle(n, w, false);
        }
    }
}

void reads_done(struct node *n)
{
    struct read_list *l = &n->reads;
    while (l->count > 0) {
        struct read_wait *w = l->waiting.first != NULL ? l->waiting.first : l->settled.first;
        require(w->peer != 0);
        take(n, w);
        free((struct peer_read *)w);
    }
    map_done(&l->tokens);
}

void reads_sweep(struct node *n)
{
    uint64_t now = loop_now_ns(n->loop);
    for (struct read_wait *w = n->reads.waiting.first, *next; w != NULL; w = next) {
        next = w->next;
        if (now - w->since_ns > READ_TIMEOUT_NS) {
            const bool local = w->token == 0;
            n->reads.had = local ? 0 : n->reads.had;
            settle(n, w, local);
        }
    }
}
