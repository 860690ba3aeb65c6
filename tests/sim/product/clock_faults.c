#include "tests/sim/product/clock_faults.h"

#include <stdlib.h>

#include "base/cursor.h"
#include "base/mem.h"
#include "base/require.h"
#include "proto/block.h"
#include "server/parts.h"
#include "tests/sim/product/check.h"
#include "tests/sim/product/deeds.h"
#include "tests/sim/product/liveness.h"

#define TICK_NS (50 * NS_PER_MS)
#define UNHEARD_NS (1400 * NS_PER_MS) /* more than between two reports, less than a step waits */
#define AHEAD_NS_MAX (CLOCK_AHEAD_NS_MAX + CLOCK_LEAD_NS_MAX + NS_PER_S)
#define ALLOWANCE_NS (60 * NS_PER_S)
#define BEHIND_NS_MAX (5 * NS_PER_S)
#define RESTARTED_BEHIND_NS_MAX (15 * NS_PER_S) /* those that restart resume at their last block */
#define REPLACED_NS (10 * NS_PER_S)
#define YEAR_NS (UINT64_C(365) * 86400 * NS_PER_S)

enum { DRIFT_PPM_MAX = 200, BLOCK_TIME_OFFSET = 2 + 8 + 32 };
enum event { ELECTION, KEEPER_STOPS, WRONG_ONES_RESTART, EVENTS };

static uint64_t random_below(struct world *w, uint64_t n)
{
    return draw_below(&w->clock_faults.random, n);
}

static uint32_t bit_of(const struct machine *m)
{
    return UINT32_C(1) << m->number;
}

static uint64_t true_time_ns(const struct world *w)
{
    return (uint64_t)council_seconds(w->weeks, 0) * NS_PER_S + w->now_ns;
}

/* ---- the invariants ---- */

void clock_faults_check(const struct machine *m, const struct logstore_job *job)
{
    const struct world *w = m->world;
    const struct clock_faults *f = &w->clock_faults;
    if (!w->options.clocks || m == f->liar || m->node == NULL) {
        return;
    }
    for (size_t i = 0; i < job->entries_count; i++) {
        const struct logstore_entry *e = &job->entries[i];
        if (e->type != ENTRY_COMMAND || e->data.size < BLOCK_HEADER_SIZE) {
            continue;
        }
        struct cursor c = cursor_of(bytes_of(e->data.data + BLOCK_TIME_OFFSET, 8));
        const int64_t off_ns = (int64_t)(cursor_u64(&c) - true_time_ns(w));
        const bool ahead = off_ns > (int64_t)(AHEAD_NS_MAX + (f->lied ? ALLOWANCE_NS : 0));
        const bool behind =
            f->behind_ns_max != 0 && m->node->proposing && off_ns < -(int64_t)f->behind_ns_max;
        if (ahead || behind) {
            violation(w, "node %llu stores a block that is %lld s %s", (unsigned long long)m->id,
                      llabs(off_ns / (int64_t)NS_PER_S), ahead ? "ahead" : "behind");
        }
    }
}

/* ---- episodes ---- */

static uint32_t running_voters(const struct world *w)
{
    uint32_t set = 0;
    for (uint32_t i = 0; i < w->nodes; i++) {
        const struct machine *m = w->machines[i];
        set |= m->up && m->node != NULL && !m->wiped && !m->ruined ? bit_of(m) : 0;
    }
    return set & check_voters(w);
}

static struct machine *any_of(struct world *w, uint32_t set)
{
    require(set != 0);
    for (;;) {
        struct machine *m = w->machines[random_below(w, w->nodes)];
        if ((set & bit_of(m)) != 0) {
            return m;
        }
    }
}

static int64_t draw_jump(struct world *w)
{
    static const uint64_t MOST_NS[] = {8 * NS_PER_S, 120 * NS_PER_S, YEAR_NS / 365, 20 * YEAR_NS};
    const int64_t by_ns = (int64_t)random_below(w, MOST_NS[random_below(w, 4)]);
    return random_below(w, 3) == 0 ? -by_ns : by_ns;
}

/* Most often by the same amount, as after a fault of a shared time server. */
static void begin_episode(struct world *w, struct machine *keeper)
{
    const int64_t shared_ns = draw_jump(w);
    const bool all = random_below(w, 2) == 0;
    int64_t jumps_ns[SIM_INSTITUTIONS_MAX + 1] = {0};
    for (uint32_t i = 0; i <= SIM_INSTITUTIONS_MAX; i++) {
        if (i != keeper->institution && (all || random_below(w, 2) == 0)) {
            jumps_ns[i] = random_below(w, 5) == 0 ? draw_jump(w) : shared_ns;
        }
    }
    for (uint32_t i = 0; i < w->nodes; i++) {
        struct machine *m = w->machines[i];
        m->wall_ns = jumps_ns[m->institution];
        trace(w, "%llu: its clock is off by %lld s", (unsigned long long)m->id,
              (long long)(m->wall_ns / (int64_t)NS_PER_S));
    }
    w->clock_faults.keeper = keeper;
    w->counts.clock_episodes++;
}

static void end_episode(struct world *w)
{
    const struct machine *keeper = w->clock_faults.keeper;
    struct machine *const *machines =
        machine_is_past(keeper) ? w->past[keeper->epoch - 1].machines : w->machines;
    for (uint32_t i = 0; i < SIM_NODES_MAX && machines[i] != NULL; i++) {
        machines[i]->wall_ns = 0;
    }
    w->clock_faults.keeper = NULL;
    trace(w, "all clocks are right");
}

/* ---- among the other faults ---- */

/* A node that has only just started or resumed cannot have taken a step yet. */
static bool hears(struct machine *m, const struct machine *keeper)
{
    const struct ledger_time *t = &m->node->clocks.time;
    const uint64_t now_ns = machine_mono_ns(m);
    uint64_t heard_ns = m->node->started_ns;
    for (size_t i = 0; i < t->source_count; i++) {
        const struct time_source *s = &t->sources[i];
        if (s->member.id == keeper->id && (t->counted >> s->member.institution & 1) != 0) {
            heard_ns = s->clock.arrived_ns > heard_ns ? s->clock.arrived_ns : heard_ns;
            return now_ns - heard_ns <= UNHEARD_NS;
        }
    }
    return false;
}

static bool all_hear(struct world *w, const struct machine *keeper)
{
    bool all = !machine_is_past(keeper);
    for (uint32_t i = 0; i < w->nodes && all; i++) {
        struct machine *m = w->machines[i];
        all = !m->up || m->node == NULL || m->gone || hears(m, keeper);
    }
    return all;
}

static void drop_tick(struct happening *event)
{
    free(event);
}

static void on_tick(struct happening *event)
{
    struct world *w = event->world;
    const struct machine *keeper = w->clock_faults.keeper;
    if (keeper != NULL && (w->healing || random_below(w, 150) == 0 || !all_hear(w, keeper))) {
        end_episode(w);
    } else if (keeper == NULL && !w->healing && random_below(w, 20) == 0 &&
               running_voters(w) != 0) {
        struct machine *next = any_of(w, running_voters(w));
        if (all_hear(w, next)) {
            begin_episode(w, next);
        }
    }
    if (w->healing) {
        free(event);
    } else {
        world_after(w, event, TICK_NS);
    }
}

void clock_faults_start(struct world *w)
{
    w->clock_faults.random = w->random_member ^ UINT64_C(0x0000ffff0000ffff);
    for (uint32_t i = 0; i < w->nodes; i++) {
        w->machines[i]->drift_ppm = (int64_t)random_below(w, 2 * DRIFT_PPM_MAX) - DRIFT_PPM_MAX;
    }
    struct happening *tick = mem_new(1, sizeof *tick);
    *tick = (struct happening){.run = on_tick, .drop = drop_tick};
    world_after(w, tick, TICK_NS);
}

/* ---- after them ---- */

static struct machine *leader_of(const struct world *w)
{
    const uint32_t voters = running_voters(w);
    for (uint32_t i = 0; i < w->nodes; i++) {
        if ((voters >> i & 1) != 0 && w->machines[i]->node->role == CONSENSUS_LEADER) {
            return w->machines[i];
        }
    }
    return NULL;
}

/* Faults may have ruined machines, or left an institution's only voter dead. */
static bool can_spare_a_voter(const struct world *w)
{
    return running_voters(w) == check_voters(w) && __builtin_popcount(check_voters(w)) >= 3 &&
           leader_of(w) != NULL;
}

static void restart_wrong_ones(struct world *w, const struct machine *keeper)
{
    for (uint32_t i = 0; i < w->nodes; i++) {
        if (w->machines[i]->wall_ns != 0) {
            seam_peer_slow(w, keeper->number, i, 400 * NS_PER_MS); /* it is heard last */
            machine_crash(w->machines[i], false);
            w->machines[i]->off = true;
        }
    }
    for (uint32_t i = 0; i < w->nodes; i++) {
        if (w->machines[i]->off && w->machines[i]->wall_ns != 0) {
            w->machines[i]->off = false;
            machine_start_after(w->machines[i], NS_PER_MS);
        }
    }
}

static void run_wrong_clocks(struct world *w)
{
    const uint32_t voters = running_voters(w);
    struct machine *keeper = any_of(w, voters);
    const enum event event = (enum event)random_below(w, EVENTS);
    begin_episode(w, keeper);
    liveness_expect_commits(w, voters, 3 * NS_PER_S, "only clocks are wrong");
    struct machine *victim = event == KEEPER_STOPS ? keeper : leader_of(w);
    trace(w, "clock event %d", (int)event);
    if (event == WRONG_ONES_RESTART || victim == NULL) {
        w->clock_faults.behind_ns_max = RESTARTED_BEHIND_NS_MAX;
        restart_wrong_ones(w, keeper);
        liveness_expect_commits(w, voters, 5 * NS_PER_S, "all nodes run again");
    } else {
        victim->off = true;
        machine_crash(victim, false);
        liveness_expect_commits(w, voters & ~bit_of(victim), 5 * NS_PER_S, "one node is down");
        victim->off = false;
        machine_start_after(victim, NS_PER_MS);
    }
    end_episode(w);
    for (uint32_t i = 0; i < w->nodes; i++) {
        seam_peer_slow(w, keeper->number, i, 0);
    }
    liveness_expect_commits(w, voters, 2 * NS_PER_S, "all clocks are right");
}

uint64_t clock_faults_stamp(struct machine *m, uint64_t honest_ns)
{
    struct clock_faults *f = &m->world->clock_faults;
    if (m != f->liar) {
        return honest_ns;
    }
    const uint64_t last_ns = ledger_head(m->ledger).time_ns;
    return f->creeps ? last_ns + ALLOWANCE_NS / 3 : honest_ns + YEAR_NS;
}

/* The honest voters must also be a majority of the institutions that have one. */
static uint32_t other_institutions(const struct world *w, const struct machine *liar)
{
    uint32_t institutions = 0;
    for (uint32_t i = 0; i < w->nodes; i++) {
        const struct machine *m = w->machines[i];
        institutions |= (running_voters(w) >> i & 1) << m->institution;
    }
    return (uint32_t)__builtin_popcount(institutions & ~(UINT32_C(1) << liar->institution));
}

static void run_liar(struct world *w)
{
    struct clock_faults *f = &w->clock_faults;
    struct machine *liar = leader_of(w);
    const uint32_t honest = running_voters(w) & ~bit_of(liar);
    if (other_institutions(w, liar) < 2) {
        return;
    }
    begin_episode(w, any_of(w, honest));
    f->creeps = random_below(w, 2) == 0;
    f->liar = liar;
    liar->was_dishonest = true;
    f->lied = true;
    trace(w, "%llu lies about the time%s", (unsigned long long)liar->id,
          f->creeps ? ", step by step" : "");
    const uint64_t until_ns = w->now_ns + REPLACED_NS;
    while (leader_of(w) == liar) {
        if (w->now_ns > until_ns) {
            violation(w, "node %llu lies about the time and still leads",
                      (unsigned long long)liar->id);
        }
        (void)liveness_send_probe(w, honest);
        for (const uint64_t next_ns = w->now_ns + NS_PER_S / 2;
             w->now_ns < next_ns && world_step(w);) {
        }
    }
    liveness_expect_commits(w, honest, NS_PER_S, "an honest majority is connected");
    end_episode(w);
    f->liar = NULL;
    w->counts.time_liars++;
}

void clock_faults_run(struct world *w)
{
    if (w->clock_faults.keeper != NULL) {
        end_episode(w);
    }
    if (!can_spare_a_voter(w)) {
        return;
    }
    liveness_expect_commits(w, running_voters(w), 4 * NS_PER_S, "all has healed");
    w->clock_faults.behind_ns_max = BEHIND_NS_MAX;
    run_wrong_clocks(w);
    if (can_spare_a_voter(w)) {
        run_liar(w);
    }
    w->clock_faults.behind_ns_max = 0;
}
