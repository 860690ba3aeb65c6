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
#define REPLACED_NS (16 * NS_PER_S)
#define RIGHT_NS (10 * NS_PER_S) /* a clock or a ledger time that is off by less is right */
#define MISDATED_NS (60 * NS_PER_S)
#define DISPUTE_NS (7 * NS_PER_S) /* long enough for an election, a step and a refusal */
#define DAY_NS (86400 * NS_PER_S)
#define YEAR_NS (365 * DAY_NS)

enum { DRIFT_PPM_MAX = 200, BLOCK_TIME_OFFSET = 2 + 8 + 32 };
enum { WEEKS_MAX = 6 }; /* as in swarm.c */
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

static bool runs(const struct machine *m)
{
    return m->up && !m->dead && m->node != NULL;
}

static uint32_t count_of(uint32_t set)
{
    return (uint32_t)__builtin_popcount(set);
}

/* The set of the institutions that these machines belong to. */
static uint32_t institutions_of(const struct world *w, uint32_t machines)
{
    uint32_t institutions = 0;
    for (uint32_t i = 0; i < w->nodes; i++) {
        institutions |= (machines >> i & 1) << w->machines[i]->institution;
    }
    return institutions;
}

/* ---- the invariants ---- */

/* An institution's clock is wrong if that of any of its machines is. The right ones must also have
 * most voters, or the others could start without them. */
static bool is_majority_right(const struct world *w)
{
    const uint32_t voters = check_voters(w);
    uint32_t wrong = 0;
    uint32_t right_voters = 0;
    for (uint32_t i = 0; i < w->nodes; i++) {
        wrong |= llabs(w->machines[i]->wall_ns) > (int64_t)RIGHT_NS ? bit_of(w->machines[i]) : 0;
    }
    for (uint32_t i = 0; i < w->nodes; i++) {
        const struct machine *m = w->machines[i];
        if ((institutions_of(w, wrong) >> m->institution & 1) == 0) {
            right_voters |= bit_of(m) & voters;
        }
    }
    return 2 * count_of(right_voters) > count_of(voters) &&
           2 * count_of(institutions_of(w, right_voters)) > count_of(institutions_of(w, voters));
}

static bool are_ledger_times_right(const struct world *w)
{
    for (uint32_t i = 0; i < w->nodes; i++) {
        const struct machine *m = w->machines[i];
        const struct ledger_time *t = runs(m) ? &m->node->clocks.time : NULL;
        if (t != NULL && llabs((int64_t)(t->time_ns - true_time_ns(w))) > (int64_t)RIGHT_NS) {
            return false;
        }
    }
    return w->clock_faults.latest_ns <= true_time_ns(w) + RIGHT_NS;
}

/* Weeks pass in an instant, which running nodes take for a jump of all clocks. After that, as after
 * a wrong majority, their ledger times must be right once before they have to stay so. */
void clock_faults_observe(struct world *w)
{
    struct clock_faults *f = &w->clock_faults;
    const bool knew_time = f->knows_time && f->weeks == w->weeks;
    f->knows_time = is_majority_right(w) && (knew_time || are_ledger_times_right(w));
    f->weeks = w->weeks;
}

void clock_faults_check_date(const struct machine *m)
{
    struct world *w = m->world;
    struct clock_faults *f = &w->clock_faults;
    const uint64_t stamp_ns = m->node->tail.block.time_ns;
    /* The block for the contracts' turn continues the one before it, and has its time. */
    const bool continues = m->node->timer_blocks.contracts_turn && stamp_ns <= f->latest_ns + 1;
    if (m->dead || machine_is_past(m) || continues) {
        return;
    }
    clock_faults_observe(w);
    f->latest_ns = stamp_ns > f->latest_ns ? stamp_ns : f->latest_ns;
    if (!f->knows_time || f->lied) {
        return;
    }
    const int64_t off_ns = (int64_t)(stamp_ns - true_time_ns(w));
    if (llabs(off_ns) > (int64_t)MISDATED_NS) {
        violation(w, "node %llu dates a block %lld s %s, although most clocks are right",
                  (unsigned long long)m->id, llabs(off_ns / (int64_t)NS_PER_S),
                  off_ns > 0 ? "ahead" : "back");
    }
    w->counts.dated_blocks++;
}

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
    clock_faults_observe(w);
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

/* ---- old clocks ---- */

/* Stops the running machines of the set, and returns them. */
static uint32_t switch_off(struct world *w, uint32_t machines)
{
    uint32_t stopped = 0;
    for (uint32_t i = 0; i < w->nodes; i++) {
        struct machine *m = w->machines[i];
        if ((machines >> i & 1) != 0 && m->up && !m->off) {
            m->off = true;
            machine_crash(m, false);
            stopped |= bit_of(m);
        }
    }
    return stopped;
}

static void switch_on(struct world *w, uint32_t machines)
{
    for (uint32_t i = 0; i < w->nodes; i++) {
        if ((machines >> i & 1) != 0) {
            w->machines[i]->off = false;
            machine_start_after(w->machines[i], NS_PER_MS + random_below(w, NS_PER_S));
        }
    }
}

static void pass_week(struct world *w)
{
    w->weeks++;
    trace(w, "a week passes");
    clock_faults_observe(w);
}

static void set_back(struct world *w, struct machine *m, uint64_t by_ns)
{
    m->wall_ns = -(int64_t)by_ns;
    w->clock_faults.slow = m;
    w->counts.old_clocks++;
    trace(w, "%llu: its clock is %llu s slow", (unsigned long long)m->id,
          (unsigned long long)(by_ns / NS_PER_S));
    clock_faults_observe(w);
}

static void set_right(struct world *w)
{
    trace(w, "%llu: its clock is set", (unsigned long long)w->clock_faults.slow->id);
    w->clock_faults.slow->wall_ns = 0;
    w->clock_faults.slow = NULL;
}

static uint64_t draw_slowness(struct world *w)
{
    static const uint64_t MOST_NS[] = {DAY_NS, 8 * DAY_NS, 20 * YEAR_NS};
    return random_below(w, MOST_NS[random_below(w, 3)]);
}

static void restart_with_old_clock(struct world *w, struct machine *m, bool cold)
{
    const uint32_t stopped = switch_off(w, cold ? UINT32_MAX : bit_of(m));
    if (cold) {
        pass_week(w);
        w->counts.cold_starts++;
    }
    set_back(w, m, draw_slowness(w));
    switch_on(w, stopped);
}

void clock_faults_help(struct world *w)
{
    bool refuses = false;
    bool wrong = false;
    for (uint32_t i = 0; i < w->nodes; i++) {
        const struct machine *m = w->machines[i];
        refuses = refuses || (runs(m) && m->node->clocks.time.verdict.refuses);
        wrong = wrong || m->wall_ns != 0;
    }
    if (!refuses || !wrong) {
        return;
    }
    for (uint32_t i = 0; i < w->nodes; i++) {
        w->machines[i]->wall_ns = 0;
    }
    trace(w, "the time is disputed, so all clocks are set");
    w->counts.disputes++;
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
        if (s->member.id == keeper->id && s->member.votes) {
            heard_ns = s->clock.arrived_ns > heard_ns ? s->clock.arrived_ns : heard_ns;
            return now_ns - heard_ns <= UNHEARD_NS;
        }
    }
    return false;
}

/* A keeper that has only just started has no time to defend. */
static bool all_hear(struct world *w, const struct machine *keeper)
{
    bool all = !machine_is_past(keeper) && runs(keeper) && keeper->node->clocks.time.agreed;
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

static void begin_fault(struct world *w)
{
    struct machine *m = any_of(w, running_voters(w));
    if (random_below(w, 4) == 0) {
        restart_with_old_clock(w, m, w->weeks < WEEKS_MAX && random_below(w, 2) == 0);
    } else if (all_hear(w, m)) {
        begin_episode(w, m);
    }
}

static void on_tick(struct happening *event)
{
    struct world *w = event->world;
    const struct clock_faults *f = &w->clock_faults;
    const bool ends = w->healing || random_below(w, 150) == 0;
    clock_faults_observe(w);
    if (f->keeper != NULL) {
        if (ends || !all_hear(w, f->keeper)) {
            end_episode(w);
        }
    } else if (f->slow != NULL) {
        if (ends) {
            set_right(w);
        }
    } else if (!w->healing && random_below(w, 20) == 0 && running_voters(w) != 0) {
        begin_fault(w);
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

/* Sends requests, which may be refused. */
static void probe_for(struct world *w, uint32_t machines, uint64_t for_ns)
{
    for (const uint64_t until_ns = w->now_ns + for_ns; w->now_ns < until_ns;) {
        (void)liveness_send_probe(w, machines);
        for (const uint64_t next_ns = w->now_ns + NS_PER_S / 2;
             w->now_ns < next_ns && world_step(w);) {
        }
    }
}

static bool is_majority_ahead(const struct world *w, uint32_t voters)
{
    uint32_t ahead = 0;
    for (uint32_t i = 0; i < w->nodes; i++) {
        ahead |= w->machines[i]->wall_ns > 0 ? bit_of(w->machines[i]) : 0;
    }
    return 2 * count_of(institutions_of(w, ahead & voters)) > count_of(institutions_of(w, voters));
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
        if (is_majority_ahead(w, voters)) {
            probe_for(w, voters, DISPUTE_NS);
        } else {
            liveness_expect_commits(w, voters, 5 * NS_PER_S, "all nodes run again");
        }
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

/* How many other institutions than this machine's have a running voter. */
static uint32_t other_institutions(const struct world *w, const struct machine *m)
{
    return count_of(institutions_of(w, running_voters(w)) & ~(UINT32_C(1) << m->institution));
}

static void confirm_true_time(struct machine *m, void *arg)
{
    (void)arg;
    (void)clocks_confirm(m->node, true_time_ns(m->world)); /* false: it has that time already */
}

/* The clock stays wrong. If the ledger may wait for that, the officers confirm the time. */
static void run_cold_start(struct world *w)
{
    const uint32_t voters = running_voters(w);
    struct machine *slow = any_of(w, voters);
    const bool outvoted = other_institutions(w, slow) >= 2;
    restart_with_old_clock(w, slow, true);
    if (!outvoted || slow->wall_ns < -(int64_t)DAY_NS) {
        probe_for(w, voters, DISPUTE_NS);
        for (uint32_t i = 0; i < w->nodes; i++) {
            if ((running_voters(w) >> i & 1) != 0) {
                machine_call(w->machines[i], confirm_true_time, NULL);
            }
        }
        w->counts.disputes++;
    }
    liveness_expect_commits(w, voters, NS_PER_S, "all nodes run, and the time is known");
    /* A clock that is too little behind to be disputed has set the ledger's time. */
    const bool was_followed = slow->wall_ns > -(int64_t)(2 * CLOCK_DISPUTE_NS);
    set_right(w);
    if (was_followed) {
        probe_for(w, voters, DISPUTE_NS);
    }
}

/* A voter is away for a week. It returns with a slow clock when the quorum needs it. */
static void run_slow_quorum(struct world *w)
{
    const uint32_t voters = running_voters(w);
    struct machine *slow = any_of(w, voters);
    uint32_t quorum = voters;
    while (count_of(quorum) > count_of(voters) / 2 + 1) {
        quorum &= ~bit_of(any_of(w, quorum & ~bit_of(slow)));
    }
    /* The others must be able to take the step without it, and to tell it the time. */
    if (institutions_of(w, quorum) == institutions_of(w, bit_of(slow)) ||
        2 * count_of(institutions_of(w, voters & ~bit_of(slow))) <=
            count_of(institutions_of(w, voters))) {
        return;
    }
    (void)switch_off(w, bit_of(slow));
    pass_week(w);
    liveness_expect_commits(w, voters & ~bit_of(slow), 4 * NS_PER_S, "one node is down");
    (void)switch_off(w, voters & ~quorum);
    set_back(w, slow, random_below(w, DAY_NS));
    switch_on(w, bit_of(slow));
    liveness_expect_commits(w, quorum, NS_PER_S, "a connected majority has one slow clock");
    set_right(w);
    switch_on(w, voters & ~quorum);
    liveness_expect_commits(w, voters, 3 * NS_PER_S, "all nodes run again");
    w->counts.slow_quorums++;
}

static void run_liar(struct world *w)
{
    struct clock_faults *f = &w->clock_faults;
    struct machine *liar = leader_of(w);
    const uint32_t honest = running_voters(w) & ~bit_of(liar);
    if (other_institutions(w, liar) < 2) { /* the honest institutions must be a majority */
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
        probe_for(w, honest, NS_PER_S / 2);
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
    if (w->clock_faults.slow != NULL) {
        set_right(w);
    }
    if (!can_spare_a_voter(w)) {
        return;
    }
    liveness_expect_commits(w, running_voters(w), 4 * NS_PER_S, "all has healed");
    w->clock_faults.behind_ns_max = BEHIND_NS_MAX;
    run_wrong_clocks(w);
    const uint64_t behind_ns_max = w->clock_faults.behind_ns_max;
    w->clock_faults.behind_ns_max = 0; /* a week passes, and running nodes need time to follow */
    if (can_spare_a_voter(w) && random_below(w, 2) == 0) {
        run_cold_start(w);
    } else if (can_spare_a_voter(w)) {
        run_slow_quorum(w);
    }
    w->clock_faults.behind_ns_max = behind_ns_max;
    if (can_spare_a_voter(w)) {
        run_liar(w);
    }
    w->clock_faults.behind_ns_max = 0;
}
