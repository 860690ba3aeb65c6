#include "tests/sim/product/liveness.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "proto/methods.h"
#include "proto/service.h"
#include "server/parts.h"
#include "server/service/status.h"
#include "tests/sim/product/check.h"
#include "tests/sim/product/fixture.h"
#include "tests/sim/product/model.h"
#include "tests/sim/product/rpc.h"
#include "tests/sim/product/signing.h"
#include "tests/sim/product/tails.h"

#define COMMIT_BOUND_NS (20 * NS_PER_S)
#define DETECTED_NS (16 * NS_PER_S) /* after which every status must reflect a fault */
#define PROBE_PAUSE_NS (700 * NS_PER_MS)
#define PROBE_TIMEOUT_NS (30 * NS_PER_S)
#define TRANSFER_NS_MAX (4500 * NS_PER_MS) /* the largest block at 2 Mbit/s */

enum { LARGE_HOPS = 3 }; /* forwarded, replicated, and replicated again by a new leader */
enum damage { HANG_DISK, CRASH, HANG_LOG, HANG_STATE, HANG_MARKER, HANG_SNAPSHOT, CUT, DAMAGES };

bool liveness_pool_hangs(const struct machine *m, const struct pool *pool)
{
    const struct node *n = m->node;
    return n != NULL &&
           ((m->marker_hangs && pool == n->heads.pool) ||
            (m->snapshot_hangs && (pool == n->checkpoints.chunks || pool == n->checkpoints.bulk)));
}

/* One request stands for a large one: signing and applying a real megabyte would be slow. */
uint64_t liveness_transfer_ns(const struct world *w, uint8_t type, struct bytes frame)
{
    const struct bytes large = w->liveness.large;
    bool carries = large.size > 0 && (type == FRAME_RAFT || type == FRAME_FORWARD) &&
                   memmem(frame.data, frame.size, large.data, large.size) != NULL;
    return carries ? w->liveness.transfer_ns : 0;
}

/* ---- probes: a new request each, never retried ---- */

struct probe {
    struct world *world;
    uint64_t request, sent_ns;
};

static void on_probe_reply(void *ctx, struct bytes message)
{
    const struct probe *p = ctx;
    struct liveness *l = &p->world->liveness;
    (void)message;
    l->answered_ns = p->world->now_ns;
    l->proven_ns = p->sent_ns > l->proven_ns ? p->sent_ns : l->proven_ns;
}

static void on_probe_end(void *ctx, const struct rpc_result *result)
{
    struct probe *p = ctx;
    struct fate *fate = model_fate(p->world->model, p->request);
    (void)result;
    fate->maybe = true;
    fate->open--;
    p->world->liveness.probes--;
    free(p);
}

/* A random machine of the set, which is not empty. */
static struct machine *any_of(struct world *w, uint32_t set)
{
    for (;;) {
        uint64_t number = draw_below(&w->random, w->nodes);
        if ((set >> number & 1) != 0) {
            return w->machines[number];
        }
    }
}

struct bytes liveness_send_probe(struct world *w, uint32_t healthy)
{
    struct probe *p = mem_new(1, sizeof *p);
    *p = (struct probe){w, model_next_request(w->model), w->now_ns};
    const struct rpc_handler handler = {p, on_probe_reply, on_probe_end, false};
    const struct submit_request form = {.envelope = signing_now(w, p->request)};
    struct buf message;
    do {
        w->liveness.target = (w->liveness.target + 1) % w->nodes;
    } while ((healthy >> w->liveness.target & 1) == 0);
    buf_init(&message, GRPC_MESSAGE_BYTES_MAX);
    submit_request_encode(&form, &message);
    model_fate(w->model, p->request)->open++;
    w->liveness.probes++;
    (void)rpc_start(w->machines[w->liveness.target], METHOD_SUBMIT, buf_bytes(&message), &handler,
                    PROBE_TIMEOUT_NS);
    buf_done(&message);
    return form.envelope;
}

void liveness_expect_commits(struct world *w, uint32_t healthy, uint64_t for_ns, const char *claim)
{
    struct liveness *l = &w->liveness;
    const uint64_t from_ns = w->now_ns + for_ns;
    const uint64_t bound_ns =
        COMMIT_BOUND_NS + LARGE_HOPS * l->transfer_ns + w->machines[0]->sync_ns;
    uint64_t probe_ns = w->now_ns;
    l->answered_ns = w->now_ns;
    while (l->proven_ns < from_ns && world_step(w)) {
        if (w->now_ns >= probe_ns) {
            (void)liveness_send_probe(w, healthy);
            probe_ns = w->now_ns + PROBE_PAUSE_NS;
        }
        if (w->now_ns - l->answered_ns > bound_ns) {
            violation(w, "%s, but nothing was committed for %llu s", claim,
                      (unsigned long long)(bound_ns / NS_PER_S));
        }
    }
}

static bool is_cosigned(const struct world *w, uint32_t healthy, uint64_t size)
{
    for (uint32_t i = 0; i < w->nodes; i++) {
        const struct node *n = w->machines[i]->node;
        if ((healthy >> i & 1) != 0 && n != NULL && n->heads.newest_size >= size) {
            return true;
        }
    }
    return false;
}

/* Waits until a healthy node can give receipts for all that is committed now. */
static void expect_receipts(struct world *w, uint32_t healthy)
{
    const uint64_t size = model_records(w->model);
    const uint64_t until_ns = w->now_ns + COMMIT_BOUND_NS + LARGE_HOPS * w->liveness.transfer_ns;
    while (!is_cosigned(w, healthy, size) && world_step(w)) {
        if (w->now_ns > until_ns) {
            violation(w, "status promised receipts after these failures, but there are none");
        }
    }
}

/* ---- faults ---- */

static void cut_links(struct world *w, const struct machine *m)
{
    for (uint32_t other = 0; other < w->nodes; other++) {
        if (other != m->number && draw_below(&w->random, 3) == 0) {
            trace(w, "the link between %u and %u is cut", m->number + 1, other + 1);
            seam_peer_block(w, m->number, other, true);
            seam_peer_block(w, other, m->number, true);
            w->counts.partitions++;
        }
    }
}

static void inflict(struct world *w, struct machine *m, enum damage damage)
{
    static const char *const NAMES[DAMAGES] = {"hung disk",  "crash",       "hung log",
                                               "hung state", "hung marker", "hung snapshot",
                                               "cut links"};
    trace(w, "%llu: fault: %s", (unsigned long long)m->id, NAMES[damage]);
    if (damage == CRASH) {
        m->off = true;
        machine_crash(m, draw_below(&w->random, 2) == 0);
    } else if (damage == CUT) {
        cut_links(w, m);
    } else {
        m->log_hangs |= damage == HANG_DISK || damage == HANG_LOG;
        m->state_hangs |= damage == HANG_DISK || damage == HANG_STATE;
        m->marker_hangs |= damage == HANG_DISK || damage == HANG_MARKER;
        m->snapshot_hangs |= damage == HANG_DISK || damage == HANG_SNAPSHOT;
        w->counts.hung_disks++;
    }
}

/* Takes a machine out of the set: the leader half of the time. */
static struct machine *take_victim(struct world *w, uint32_t *healthy)
{
    struct machine *victim = any_of(w, *healthy);
    bool wants_leader = draw_below(&w->random, 2) == 0;
    for (uint32_t i = 0; i < w->nodes && wants_leader; i++) {
        if ((*healthy >> i & 1) != 0 && w->machines[i]->node->role == CONSENSUS_LEADER) {
            victim = w->machines[i];
        }
    }
    *healthy &= ~(UINT32_C(1) << victim->number);
    return victim;
}

static void send_large(struct world *w, uint32_t healthy)
{
    w->liveness.transfer_ns = draw_below(&w->random, TRANSFER_NS_MAX);
    w->liveness.large = liveness_send_probe(w, healthy);
    w->counts.slow_links++;
    trace(w, "fault: a request takes %llu ms on each link",
          (unsigned long long)(w->liveness.transfer_ns / NS_PER_MS));
}

/* ---- histories ---- */

/* The greatest values in any node's status. */
struct claims {
    uint32_t failures_survived, receipt_failures_survived;
    uint64_t term;
    bool has_quorum;
};

static void read_status(struct machine *m, void *arg)
{
    struct claims *c = arg;
    struct status_reply r;
    struct arena a;
    arena_init(&a, 1 << 20);
    status_make(m->node, &a, &r);
    c->has_quorum = c->has_quorum || r.health != HEALTH_NO_QUORUM;
    c->term = r.term > c->term ? r.term : c->term;
    if (r.failures_survived > c->failures_survived) {
        c->failures_survived = r.failures_survived;
    }
    if (r.receipt_failures_survived > c->receipt_failures_survived) {
        c->receipt_failures_survived = r.receipt_failures_survived;
    }
    for (size_t i = 0; i < r.alarm_count; i++) {
        const struct bytes text = r.alarms[i].text;
        trace(m->world, "%llu shows: %.*s", (unsigned long long)m->id, (int)text.size,
              (const char *)text.data);
        if (bytes_has_prefix(r.alarms[i].code, bytes_text("clock"))) {
            violation(m->world, "a false alarm: %.*s", (int)text.size, (const char *)text.data);
        }
    }
    arena_done(&a);
}

static struct claims read_claims(struct world *w)
{
    struct claims c = {0};
    for (uint32_t i = 0; i < w->nodes; i++) {
        if (w->machines[i]->up) {
            machine_call(w->machines[i], read_status, &c);
        }
    }
    return c;
}

static void run_slow(struct world *w, uint32_t all)
{
    const uint64_t term = read_claims(w).term;
    if (draw_below(&w->random, 2) == 0) {
        send_large(w, all);
    } else {
        const uint64_t sync_ns = NS_PER_MS * (100 + draw_below(&w->random, 4000));
        for (uint32_t i = 0; i < w->nodes; i++) {
            w->machines[i]->sync_ns = sync_ns;
        }
        w->counts.slow_disks++;
    }
    liveness_expect_commits(w, all, DETECTED_NS, "all nodes are only slow");
    if (read_claims(w).term != term) {
        violation(w, "all nodes are only slow, but there was an election");
    }
}

/* Such a hang begins with the node's next snapshot, which may come after status was read. The node
 * then still votes, but signs nothing. */
static bool has_latent_hang(const struct world *w)
{
    for (uint32_t i = 0; i < w->nodes; i++) {
        if (w->machines[i]->snapshot_hangs && !w->machines[i]->log_hangs) {
            return true;
        }
    }
    return false;
}

static void run_failures(struct world *w, uint32_t healthy)
{
    for (uint64_t left = 1 + draw_below(&w->random, w->nodes / 2); left > 0; left--) {
        struct machine *victim = take_victim(w, &healthy);
        inflict(w, victim, (enum damage)draw_below(&w->random, DAMAGES));
        if (draw_below(&w->random, 6) == 0) {
            inflict(w, victim, CUT);
        }
    }
    if (draw_below(&w->random, 4) == 0) {
        send_large(w, healthy);
    }
    liveness_expect_commits(w, healthy, DETECTED_NS + LARGE_HOPS * w->liveness.transfer_ns,
                            "a majority is healthy and connected");
    const struct claims claims = read_claims(w);
    for (uint32_t left = claims.failures_survived; left > 0; left--) {
        struct machine *victim = take_victim(w, &healthy);
        inflict(w, victim, draw_below(&w->random, 2) == 0 ? CRASH : HANG_DISK);
        w->counts.promised_failures++;
    }
    liveness_expect_commits(w, healthy, 1, "status promised to survive these failures");
    if (claims.failures_survived > 0 && !has_latent_hang(w) &&
        claims.receipt_failures_survived == claims.failures_survived) {
        expect_receipts(w, healthy);
    }
}

/* Crashes so many of the running machines, and returns them. */
static uint32_t stop_some(struct world *w, uint32_t *running, uint32_t count)
{
    const uint32_t before = *running;
    for (uint32_t i = 0; i < count; i++) {
        struct machine *victim = take_victim(w, running);
        victim->off = true;
        machine_crash(victim, true);
    }
    return before & ~*running;
}

static void start_all(struct world *w, uint32_t set)
{
    for (uint32_t i = 0; i < w->nodes; i++) {
        if ((set >> i & 1) != 0) {
            w->machines[i]->off = false;
            machine_start_after(w->machines[i], draw_below(&w->random, NS_PER_S));
        }
    }
}

/* Of the stopped machines, damages those where it can, and returns them. */
static uint32_t damage_signed_tails(struct world *w, uint32_t stopped)
{
    uint32_t damaged = 0;
    for (uint32_t i = 0; i < w->nodes; i++) {
        struct machine *m = w->machines[i];
        if ((stopped >> i & 1) != 0 && tails_damage(m, check_signed_index(m))) {
            damaged |= UINT32_C(1) << i;
        }
    }
    return damaged;
}

/* A bare majority commits, and all of it but one node fails just as the lagging rest returns. */
static void run_lagging(struct world *w, uint32_t running)
{
    const uint32_t lagging = stop_some(w, &running, w->nodes / 2);
    liveness_expect_commits(w, running, NS_PER_S * (2 + draw_below(&w->random, 15)),
                            "a majority runs");
    const uint32_t stopped = stop_some(w, &running, w->nodes / 2);
    const uint32_t intact = running;
    start_all(w, lagging);
    w->counts.lagging_quorums++;
    if (draw_below(&w->random, 2) == 0) {
        (void)stop_some(w, &running, 1);
        start_all(w, damage_signed_tails(w, stopped));
        const uint64_t until_ns = w->now_ns + 6 * NS_PER_S; /* several elections */
        while (w->now_ns < until_ns && world_step(w)) {
        }
        if (read_claims(w).has_quorum) {
            violation(w, "status claims a quorum of lagging and damaged nodes");
        }
        start_all(w, intact);
    }
    liveness_expect_commits(w, intact | lagging, 1, "an undamaged majority is connected");
}

/* One link is up for over a second before its first frames, which state the peer's level. */
static void start_slowly(struct world *w)
{
    seam_peer_slow(w, 0, 1, 1100 * NS_PER_MS);
    while (w->now_ns < 2 * NS_PER_S && world_step(w)) {
        const struct node *n = w->machines[1]->node;
        if (n != NULL && alarm_is_raised(n, ALARM_OUTDATED, w->machines[0]->id)) {
            violation(w, "a node is called outdated before it has stated its level");
        }
    }
    seam_peer_slow(w, 0, 1, 0);
}

void liveness_run(struct world *w)
{
    const uint32_t all = (UINT32_C(1) << w->nodes) - 1;
    start_slowly(w);
    liveness_expect_commits(w, all, 2 * NS_PER_S, "all nodes are healthy");
    if (w->options.lagging) {
        run_lagging(w, all);
    } else if (draw_below(&w->random, 5) == 0) {
        run_slow(w, all);
    } else {
        run_failures(w, all);
    }
    for (uint32_t i = 0; i < w->nodes; i++) {
        struct machine *m = w->machines[i];
        m->log_hangs = m->state_hangs = m->marker_hangs = m->snapshot_hangs = false;
        if (m->off) {
            m->off = false;
            machine_start_after(m, NS_PER_MS);
        }
    }
}
