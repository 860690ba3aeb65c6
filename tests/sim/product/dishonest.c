#include "tests/sim/product/dishonest.h"

#include <stdlib.h>

#include "base/mem.h"
#include "base/require.h"
#include "proto/envelope.h"
#include "server/parts.h"
#include "tests/sim/product/check.h"
#include "tests/sim/product/liveness.h"

#define VICTIM "pmo.roquefort" /* the party of most requests */
#define TROUBLE_NS (42 * NS_PER_S)
#define NAMED_BY_NS (60 * NS_PER_S) /* 30 s, after the excuses of the trouble have run out */
#define PROBE_PAUSE_NS (1300 * NS_PER_MS)

enum trouble { LOW_DISKS, SLOW_DISKS, HUNG_LOGS, FLAPPING_LINK, TROUBLES };

static const struct lie {
    enum reason reason; /* NONE: it drops the request */
    bool everybody;
    bool claims_low_disk; /* in its gossip too */
} LIES[] = {
    {REASON_NONE, false, false},          {REASON_NONE, true, false},
    {REASON_NONE, false, true},           {REASON_BUSY, false, false},
    {REASON_BUSY, true, false},           {REASON_DISK_LOW, true, false},
    {REASON_DISK_LOW, false, true},       {REASON_RATE_LIMITED, false, false},
    {REASON_QUORUM_AT_RISK, true, false}, {REASON_BAD_SIGNATURE, false, false},
};
enum {
    LIES_COUNT = sizeof LIES / sizeof *LIES,
    LIES_RETRIED = 8, /* the first ones: the ordinary clients take the others for a broken node */
};

static uint32_t bit_of(const struct machine *m)
{
    return UINT32_C(1) << m->number;
}

/* ---- lying ---- */

static void begin_lying(struct machine *m, uint64_t among)
{
    struct world *w = m->world;
    m->lie = &LIES[draw_below(&w->random_dishonest, among)];
    trace(w, "%llu is dishonest: lie %td", (unsigned long long)m->id, m->lie - LIES);
}

void dishonest_start(struct world *w)
{
    w->random_dishonest = w->random_member ^ UINT64_C(0x00ff00ff00ff00ff);
    begin_lying(w->machines[draw_below(&w->random_dishonest, w->nodes)], LIES_RETRIED);
}

static bool is_of_victim(struct bytes wire)
{
    struct envelope *envelope = NULL;
    struct arena a;
    arena_init(&a, ENVELOPE_ARENA_MAX + ARENA_SLACK);
    const bool is = !failed(envelope_decode(wire, &a, &envelope, NULL)) &&
                    bytes_equal(envelope->body.on_behalf, bytes_text(VICTIM));
    arena_done(&a);
    return is;
}

bool dishonest_intercepts(struct machine *m, const struct arrival *frame)
{
    struct frame_forward f;
    if (m->lie == NULL || frame->type != FRAME_FORWARD || m->node->role != CONSENSUS_LEADER ||
        !frame_forward_read(frame->bytes, &f) || !(m->lie->everybody || is_of_victim(f.envelope))) {
        return false;
    }
    m->was_dishonest = true;
    m->world->counts.ignored++;
    if (m->lie->reason != REASON_NONE) {
        struct buf refusal;
        buf_init(&refusal, 16);
        buf_put_u64(&refusal, f.token);
        buf_put_u16(&refusal, (uint16_t)m->lie->reason);
        buf_put_u8(&refusal, (uint8_t)reason_retry(m->lie->reason));
        const struct bytes part = buf_bytes(&refusal);
        const err e = peer_send(m->links, frame->peer, FRAME_REFUSED, &part, 1);
        (void)e; /* then it is dropped */
        buf_done(&refusal);
    }
    return true;
}

void dishonest_received(struct machine *m, const struct arrival *frame)
{
    const struct machine *from = machine_of(m->world, frame->peer);
    if (frame->type != FRAME_GOSSIP || m->dead || !m->world->healing || from->lie == NULL ||
        !from->lie->claims_low_disk) {
        return;
    }
    struct told *told = gossip_of(m->node, from->id);
    if (told != NULL) {
        told->disk_level = DISK_LOW;
    }
}

void dishonest_check(const struct machine *m)
{
    if (m->node == NULL || m->world->steps % 16 != 0) { /* these alarms last a minute */
        return;
    }
    for (const struct raised *r = m->node->raised; r < m->node->raised + ALARMS_RAISED_MAX; r++) {
        const bool accuses = r->code == ALARM_LEADER_IGNORES || r->code == ALARM_PEER_REFUSED;
        if (r->since_ns != 0 && accuses && !machine_of(m->world, r->node)->was_dishonest) {
            violation(m->world, "node %llu accuses an honest node: %s", (unsigned long long)m->id,
                      r->text);
        }
    }
}

/* ---- the cluster ---- */

static uint32_t running_voters(const struct world *w)
{
    uint32_t set = 0;
    for (uint32_t i = 0; i < w->nodes; i++) {
        const struct machine *m = w->machines[i];
        set |= m->up && m->node != NULL && !m->wiped && !m->ruined ? bit_of(m) : 0;
    }
    return set & check_voters(w);
}

static struct machine *leader_of(const struct world *w)
{
    const uint32_t voters = running_voters(w);
    for (uint32_t i = 0; i < w->nodes; i++) {
        if ((voters >> i & 1) != 0 && consensus_ready(w->machines[i]->consensus)) {
            return w->machines[i];
        }
    }
    return NULL;
}

static struct machine *any_of(struct world *w, uint32_t set)
{
    require(set != 0);
    for (;;) {
        struct machine *m = w->machines[draw_below(&w->random_dishonest, w->nodes)];
        if ((set & bit_of(m)) != 0) {
            return m;
        }
    }
}

static void wait_for(struct world *w, uint64_t ns)
{
    const uint64_t until_ns = w->now_ns + ns;
    while (w->now_ns < until_ns && world_step(w)) {
    }
}

/* A client of the follower and one of the leader each send a new request. */
static void probe_both(struct world *w, const struct machine *follower,
                       const struct machine *leader)
{
    (void)liveness_send_probe(w, bit_of(follower));
    (void)liveness_send_probe(w, bit_of(leader));
    wait_for(w, PROBE_PAUSE_NS);
}

/* ---- an honest trouble ---- */

static void set_trouble(struct world *w, enum trouble trouble, const struct machine *leader,
                        bool on)
{
    for (uint32_t i = 0; i < w->nodes; i++) {
        struct machine *m = w->machines[i];
        if (trouble == LOW_DISKS && m->node != NULL) {
            const uint32_t usual = m->world->options.small_disks ? DISK_LOW_MIB : 0;
            m->node->config.disk_low_mib = on ? UINT32_MAX : usual;
        }
        m->sync_ns = trouble == SLOW_DISKS && on ? 3 * NS_PER_S : NS_PER_MS;
        m->log_hangs = trouble == HUNG_LOGS && on && m != leader;
    }
}

static void run_trouble(struct world *w, const struct machine *leader)
{
    const enum trouble trouble = (enum trouble)draw_below(&w->random_dishonest, TROUBLES);
    const struct machine *follower = any_of(w, running_voters(w) & ~bit_of(leader));
    const uint64_t until_ns = w->now_ns + TROUBLE_NS;
    trace(w, "honest trouble %d", (int)trouble);
    set_trouble(w, trouble, leader, true);
    while (w->now_ns < until_ns) {
        if (trouble == FLAPPING_LINK && draw_below(&w->random_dishonest, 3) == 0) {
            (void)liveness_send_probe(w, bit_of(follower));
            seam_peer_reset(w, follower->number, leader->number);
        }
        probe_both(w, follower, leader);
    }
    set_trouble(w, trouble, leader, false);
    w->counts.honest_troubles++;
}

/* ---- a dishonest leader ---- */

/* False: it lost its leadership first. */
static bool expect_named(struct world *w, struct machine *liar)
{
    const struct machine *follower = any_of(w, running_voters(w) & ~bit_of(liar));
    const uint64_t until_ns = w->now_ns + NAMED_BY_NS;
    begin_lying(liar, LIES_COUNT);
    while (leader_of(w) == liar && follower->node != NULL) {
        if (alarm_is_raised(follower->node, ALARM_LEADER_IGNORES, liar->id)) {
            w->counts.named++;
            return true;
        }
        if (w->now_ns > until_ns) {
            violation(w, "node %llu does not name the leader that ignores its requests (lie %td)",
                      (unsigned long long)follower->id, liar->lie - LIES);
        }
        probe_both(w, follower, liar);
    }
    liar->lie = NULL;
    return false;
}

static void reload(struct machine *m, void *arg)
{
    struct peer_set named;
    struct errtext why;
    (void)arg;
    if (failed(refused_peers_resolve(m->node, m->refuse_peers, &named, &why))) {
        violation(m->world, "node %llu: %s", (unsigned long long)m->id, why.text);
    }
    refused_peers_configure(m->node, &named);
}

/* The operators act one after the other. Id 0 ends the refusal. */
static void set_refuse_peers(struct world *w, uint32_t set, uint64_t id)
{
    for (uint32_t i = 0; i < w->nodes; i++) {
        struct machine *m = w->machines[i];
        if ((set & bit_of(m)) == 0) {
            continue;
        }
        snprintf(m->refuse_peers, sizeof m->refuse_peers, "%.0llu", (unsigned long long)id);
        if (m->up && m->node != NULL) {
            machine_call(m, reload, NULL);
            machine_turn_after(m, 0);
        }
        wait_for(w, draw_below(&w->random_dishonest, 2 * NS_PER_S));
    }
}

static void go_on_without(struct world *w, const struct machine *liar, uint32_t honest)
{
    set_refuse_peers(w, honest, liar->id);
    if (draw_below(&w->random_dishonest, 2) == 0) { /* the setting outlives a restart */
        machine_crash(any_of(w, honest), false);
    }
    liveness_expect_commits(w, honest, 8 * NS_PER_S, "an honest majority refuses the leader");
    if (leader_of(w) == liar) {
        violation(w, "node %llu is refused by a majority and leads", (unsigned long long)liar->id);
    }
    w->counts.refusals++;
    set_refuse_peers(w, honest, 0);
}

/* NULL: the machines that faults have ruined leave no majority without the leader. */
static struct machine *dispensable_leader(struct world *w)
{
    const int quorum = __builtin_popcount(check_voters(w)) / 2 + 1;
    if (__builtin_popcount(running_voters(w)) <= quorum) {
        return NULL;
    }
    liveness_expect_commits(w, running_voters(w), 2 * NS_PER_S, "all voters are honest");
    return leader_of(w);
}

void dishonest_run(struct world *w)
{
    struct machine *leader = dispensable_leader(w);
    if (leader != NULL && draw_below(&w->random_dishonest, 2) == 0) {
        run_trouble(w, leader);
        leader = dispensable_leader(w);
    }
    if (leader != NULL && expect_named(w, leader)) {
        go_on_without(w, leader, running_voters(w) & ~bit_of(leader));
        leader->lie = NULL;
    }
}
