#include "server/disk_turn.h"

#include "base/log.h"
#include "base/require.h"
#include "server/gossip.h"
#include "server/host.h"
#include "server/parts.h"

#define TURN_RENEW_NS (3 * NS_PER_S) /* many round trips */
#define TURN_WAIT_NS_MAX (NS_PER_S * 6 * 3600)

static bool is_fresh(const struct node *n, uint64_t heard_ns)
{
    return loop_now_ns(n->loop) - heard_ns < TOLD_FRESH_NS;
}

/* Returns a node's current claim and backing, or NULL if it is silent or its disk hangs. */
static const struct frame_turn *word_of(struct node *n, uint64_t id)
{
    const struct disk_turn *t = &n->budget.turn;
    if (id == n->id) {
        return &t->own;
    }
    for (size_t i = 0; id != 0 && i < NODES_MAX; i++) {
        if (t->peers[i].id == id && is_fresh(n, t->peers[i].heard_ns)) {
            return progress_reports_stall(n, id) ? NULL : &t->peers[i].said;
        }
    }
    return NULL;
}

static void choose_backed(struct node *n)
{
    struct disk_turn *t = &n->budget.turn;
    const struct frame_turn *best = word_of(n, t->own.backed_node);
    if (best != NULL && best->claim == t->own.backed_claim) {
        return;
    }
    uint64_t best_id = t->own.claim != 0 ? n->id : 0;
    best = &t->own;
    for (size_t i = 0; i < NODES_MAX; i++) {
        const uint64_t id = t->peers[i].id;
        const struct frame_turn *said = word_of(n, id);
        if (said != NULL && said->claim != 0 &&
            (best_id == 0 || (said->holds != best->holds ? said->holds : id < best_id))) {
            best = said;
            best_id = id;
        }
    }
    t->own.backed_node = best_id;
    t->own.backed_claim = best->claim;
}

/* Sends every change at once. While there is a claim, `repeat` sends the same again. */
static void publish(struct node *n, bool repeat)
{
    struct disk_turn *t = &n->budget.turn;
    uint64_t ids[NODES_MAX];
    struct buf frame;
    choose_backed(n);
    const bool changed = t->own.claim != t->sent.claim || t->own.holds != t->sent.holds ||
                         t->own.backed_node != t->sent.backed_node ||
                         t->own.backed_claim != t->sent.backed_claim;
    if (!changed && (!repeat || t->own.backed_node == 0)) {
        return;
    }
    t->sent = t->own;
    buf_init(&frame, TURN_FRAME_BYTES);
    frame_turn_write(&t->own, &frame);
    const struct bytes part = buf_bytes(&frame);
    const size_t count = peer_ids(n->links, ids);
    for (size_t i = 0; i < count; i++) {
        const err e = peer_send(n->links, ids[i], FRAME_TURN, &part, 1);
        (void)e; /* what is not repeated expires */
    }
    buf_done(&frame);
}

static bool backs_this_node(const struct node *n, const struct frame_turn *said)
{
    return said->backed_node == n->id && said->backed_claim == n->budget.turn.own.claim;
}

static bool is_granted(struct node *n, const struct consensus_status *s)
{
    const struct disk_turn *t = &n->budget.turn;
    const uint64_t waited_ns = loop_now_ns(n->loop) - t->wanted_ns;
    bool backed = backs_this_node(n, &t->own);
    uint32_t heard = 1;
    for (uint32_t i = 0; i < s->peer_count; i++) {
        const uint64_t id = s->peers[i].id;
        const struct told *report = gossip_of(n, id);
        const struct frame_turn *said = word_of(n, id);
        const bool up = report != NULL && report->id == id && is_fresh(n, report->received_ns);
        if (s->peers[i].member == CONSENSUS_VOTER && (up || said != NULL)) {
            heard++;
            backed &= said != NULL && backs_this_node(n, said);
        }
    }
    return heard > s->voters / 2 && (backed || waited_ns >= TURN_WAIT_NS_MAX);
}

bool disk_turn_take(struct node *n)
{
    struct disk_turn *t = &n->budget.turn;
    const uint64_t now_ns = loop_now_ns(n->loop);
    struct consensus_status s;
    consensus_status(n->consensus, &s);
    if (t->own.holds || s.member != CONSENSUS_VOTER) {
        return true;
    }
    if (t->wanted_ns == 0) {
        t->wanted_ns = t->own.claim = now_ns;
        choose_backed(n);
    }
    require(t->own.claim != 0);
    t->own.holds = is_granted(n, &s);
    if (t->own.holds) {
        log_info("this node has the turn for background work");
    } else if (now_ns - t->own.claim >= TURN_RENEW_NS) {
        t->own.claim = now_ns;
    }
    publish(n, false);
    return t->own.holds;
}

void disk_turn_release(struct node *n)
{
    struct disk_turn *t = &n->budget.turn;
    if (t->own.holds) {
        log_info("this node has ended its turn for background work");
    }
    t->wanted_ns = t->own.claim = 0; /* the next second publishes it */
    t->own.holds = false;
}

void disk_turn_second(struct node *n)
{
    publish(n, true);
}

void disk_turn_received(struct node *n, uint64_t from, struct bytes frame)
{
    struct disk_turn *t = &n->budget.turn;
    struct turn_peer *place = &t->peers[0];
    struct frame_turn said;
    if (!frame_turn_read(frame, &said)) {
        host_frame_refused(n, from, "a malformed claim of a turn");
        return;
    }
    for (size_t i = 1; i < NODES_MAX && place->id != from; i++) {
        struct turn_peer *p = &t->peers[i];
        place = p->id == from || p->heard_ns < place->heard_ns ? p : place;
    }
    *place = (struct turn_peer){from, loop_now_ns(n->loop), said};
    publish(n, false);
}
