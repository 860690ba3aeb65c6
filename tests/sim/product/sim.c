/* The simulation of the product; see world.h. */
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/require.h"
#include "ledger/state/level.h"
#include "tests/sim/product/check.h"
#include "tests/sim/product/client.h"
#include "tests/sim/product/clock_faults.h"
#include "tests/sim/product/council.h"
#include "tests/sim/product/directed.h"
#include "tests/sim/product/dishonest.h"
#include "tests/sim/product/faults.h"
#include "tests/sim/product/liveness.h"
#include "tests/sim/product/model.h"
#include "tests/sim/product/officer.h"
#include "tests/sim/product/pruning.h"
#include "tests/sim/product/recover.h"
#include "tests/sim/product/releases.h"
#include "tests/sim/product/seeds.h"
#include "tests/sim/product/swarm.h"
#ifdef SIM_PLANTED
#include "tests/sim/product/bugs.h"
#endif

enum { QUIET_EVERY = 64, STEPS_DEFAULT = 20000, SIGNED_BYTES_MAX = 64 << 20 };

#define HEAL_NS (180 * NS_PER_S) /* all must be well again after that */

static const char HELP[] =
    "usage: sim [--seed S] [--count N] [--steps N] [--nodes N] [--off FAULT[,FAULT...]]\n"
    "           [--profile NAME] [--trace] [--minimise] [--seeds FILE]\n"
    "\n"
    "Runs whole nodes, with clients and faults, in one thread and virtual time: one seed, one\n"
    "history. Ends with 0 when nothing happened that never may, with 3 and the seed otherwise.\n"
    "\n"
    "  --seed S       the first seed (1)\n"
    "  --count N      so many seeds, one after the other (1)\n"
    "  --steps N      events with faults; then all heals and must become well (20000)\n"
    "  --nodes N      3, 5 or 7; by default the seed says. 4: two institutions run two voters "
    "each\n"
    "                 and a third none; one host loses both disks, and no answer may be lost\n"
    "  --level N      founds the ledger at this level (1); from 2, institutions vote at once\n"
    "  --off F,...    these faults never happen; a list of all: --off help\n"
    "  --profile NAME general (all faults), calm (none), network, disks, crashes: some classes\n"
    "  --slow-leader  the leader's disk becomes slow; it must hand over (with --profile calm)\n"
    "  --wrong-clock  the leader's clock becomes wrong; the ledger's time must not\n"
    "  --clocks       clocks jump, nodes start with old ones, a leader lies; time must stay right\n"
    "  --burn         twice all machines but one burn; the ledger must go on (with calm)\n"
    "  --liveness     hung disks, slow and cut links alone; a healthy majority must commit\n"
    "  --lagging      voters stop or lose their log tails while the others lag\n"
    "  --dishonest    a leader ignores requests; it must be named, and the others go on\n"
    "  --prune        history is pruned, from level 4; institutions vote on nothing else\n"
    "  --index        nodes keep the row index, which must have every row's texts at the end\n"
    "  --small-disks  --prune with erasures, on disks that are nearly full\n"
    "  --timers       timers multiply and disks run low, from level 3; level 5 implies it, and\n"
    "                 institutions then pause the contract and cancel its timers\n"
    "  --trace        every step on standard output: the same bytes for the same seed\n"
    "  --minimise     finds fewer steps, nodes and faults with which the seed still fails, and\n"
    "                 prints the command\n"
    "  --seeds FILE   runs each line of a list: seed, steps, nodes, faults off (- for none), why\n"
    "\n"
    "examples:\n"
    "  sim --seed 1 --count 200\n"
    "  sim --seed 17 --trace | less\n"
    "  sim --seed 17 --minimise\n"
    "  sim --seed 17 --steps 4000 --off pause,clock\n";

/* ---- one history ---- */

static bool is_well(const struct world *w, struct errtext *ret)
{
    for (uint32_t i = 0; i < w->client_count; i++) {
        if (!client_is_idle(w->clients[i])) {
            snprintf(ret->text, sizeof ret->text, "client %u waits", i);
            return false;
        }
    }
    if (w->liveness.probes > 0) {
        snprintf(ret->text, sizeof ret->text, "a probe waits");
        return false;
    }
    if (!recovery_is_idle(w)) {
        snprintf(ret->text, sizeof ret->text, "the ledger is not recovered");
        return false;
    }
    if (!releases_are_idle(w)) {
        snprintf(ret->text, sizeof ret->text, "the level is not raised");
        return false;
    }
    if (!council_is_idle(w)) {
        snprintf(ret->text, sizeof ret->text, "an institution waits");
        return false;
    }
    if (!swarm_is_idle(w)) {
        snprintf(ret->text, sizeof ret->text, "a contract is stopped, or its timers are due");
        return false;
    }
    if (!pruning_is_idle(w)) {
        snprintf(ret->text, sizeof ret->text, "the pruning has not ended");
        return false;
    }
    if (!check_is_well(w, ret)) {
        return false;
    }
    snprintf(ret->text, sizeof ret->text, "a node has not rewritten its files");
    return space_is_idle(w);
}

static void heal(struct world *w)
{
    uint64_t until_ns = w->now_ns + HEAL_NS;
    struct errtext why = {""};
    trace(w, "everything heals");
    const bool again = w->healing; /* the officers who would raise the level have gone by then */
    faults_heal(w);
    space_heal(w);
    if (!again) {
        releases_heal(w);
    }
    for (uint64_t i = 1; i % QUIET_EVERY != 0 || !is_well(w, &why); i++) {
        if (i % QUIET_EVERY == 0) {
            officer_help(w);
            clock_faults_help(w);
        }
        if (!world_step(w) || w->now_ns > until_ns) {
            violation(w, "not well %llu s after everything has healed: %s",
                      (unsigned long long)(HEAL_NS / NS_PER_S), why.text);
        }
    }
}

static void take_down(struct world *w)
{
    for (uint32_t i = 0; i < w->nodes; i++) {
        machine_free(w->machines[i]);
    }
    recovery_free_machines(w);
    world_clear(w);
    for (uint32_t i = 0; i < w->client_count; i++) {
        client_free(w->clients[i]);
    }
    officer_free(w->officer);
    releases_free(w->releases);
    council_free(w->council);
    pruning_free(w->pruning);
    swarm_free(w);
    recovery_free(w);
    seam_net_free(w);
    checker_free(w->checker);
    model_free(w->model);
    arena_done(&w->signed_anew);
}

/* How often, and in how many histories. */
struct tally {
    struct counts times, histories;
};

static void add_counts(const struct counts *of, struct tally *sum)
{
#define SIM_COUNT_ADD(name, text)                                                                  \
    sum->times.name += of->name;                                                                   \
    sum->histories.name += of->name > 0;
    SIM_COUNTS(SIM_COUNT_ADD)
#undef SIM_COUNT_ADD
}

static void seed_streams(struct world *w)
{
    w->random_net = draw(&w->random);
    w->random_product = draw(&w->random);
    w->random_work = draw(&w->random);
    w->random_member = draw(&w->random);
    w->random_store = ~w->random_member;
    w->random_copy = w->random_member ^ UINT64_C(0x5555555555555555);
    w->random_level = w->random_member ^ UINT64_C(0x3333333333333333);
    w->random_recover = w->random_member ^ UINT64_C(0x0f0f0f0f0f0f0f0f);
    w->random_council = w->random_member ^ UINT64_C(0x6969696969696969);
    w->random_keys = w->random_member ^ UINT64_C(0x9696969696969696);
    w->random_join = ~w->random_keys;
    w->random_space = ~w->random_copy;
    w->random_tail = ~w->random_level;
}

static void run_phases(struct world *w)
{
    const struct options *o = &w->options;
    if (o->dishonest) {
        dishonest_start(w);
    }
    bool directed = o->slow_leader || o->wrong_clock || o->burn || o->liveness;
    while (!directed && w->steps < o->steps && world_step(w)) {
    }
    if (!directed && w->first_nodes == SIM_TWO_HOSTS) {
        recovery_lose_host(w);
    }
    if (o->slow_leader) {
        directed_slow_leader(w);
    }
    if (o->wrong_clock) {
        directed_wrong_clock(w);
    }
    if (o->burn) {
        directed_burn(w);
    }
    if (o->liveness) {
        liveness_run(w);
    }
    heal(w);
    if (o->clocks) {
        clock_faults_run(w);
        heal(w);
    }
    if (o->dishonest) {
        dishonest_run(w);
        heal(w);
    }
}

static void history(const struct options *o, struct fixture *fixtures[], struct tally *sum)
{
    struct world w = {.options = *o, .random = o->seed};
    seed_streams(&w);
    arena_init(&w.signed_anew, SIGNED_BYTES_MAX);
    w.first_nodes = o->nodes != 0 ? o->nodes : 3 + 2 * (uint32_t)(draw_below(&w.random, 8) / 3);
    w.nodes = w.begun = w.first_nodes;
    w.founders = founders_of(w.first_nodes);
    w.hosts = hosts_of(w.first_nodes);
    w.epoch = 1;
    if (w.first_nodes == SIM_TWO_HOSTS) { /* its promise holds for this layout alone */
        w.options.off |= faults_parse("member,join");
    }
    if (fixtures[w.first_nodes] == NULL) {
        fixtures[w.first_nodes] = fixture_new(w.first_nodes, o->level, o->timers, o->index);
    }
    w.fixture = fixtures[w.first_nodes];
    w.net = seam_net_new();
    w.checker = checker_new(&w);
    w.model = model_new(&w);
    for (uint32_t i = 0; i < w.nodes; i++) {
        w.machines[i] = machine_new(&w, i);
        machine_start_after(w.machines[i], draw_below(&w.random, 500 * NS_PER_MS));
    }
    faults_start(&w);
    if (o->clocks) {
        clock_faults_start(&w);
    }
    space_start(&w);
    w.officer = officer_new(&w);
    w.releases = releases_new(&w);
    w.council = council_new(&w);
    w.pruning = pruning_new(&w);
    swarm_start(&w);
    w.recovery = recovery_new(&w);
    static const uint64_t PACES_MS[] = {20, 100, 500, 2000};
    w.pace_ms = PACES_MS[draw_below(&w.random, 4)];
    w.checkpoint_bytes = UINT64_C(8192) << draw_below(&w.random, 5);
    w.client_count = SIM_CLIENTS_MAX;
    if (o->liveness) { /* its probes are the main load */
        w.client_count = 2;
        w.pace_ms = 2000;
        w.checkpoint_bytes = 8192;
    }
    for (uint32_t i = 0; i < w.client_count; i++) {
        w.clients[i] = client_new(&w, i);
    }
    run_phases(&w);
    check_end(&w);
    swarm_check_end(&w);
    trace(&w, "well: height %llu, %llu steps", (unsigned long long)model_height(w.model),
          (unsigned long long)w.steps);
    take_down(&w);
    add_counts(&w.counts, sum);
}

/* ---- the program ---- */

struct run {
    struct options options;
    struct fixture *fixtures[SIM_FOUNDERS_MAX + 1];
    struct tally sum;
    uint64_t count, done;
    bool minimise;
    const char *seeds_path;
};

static void run_one(void *ctx, const struct options *o)
{
    struct run *run = ctx;
    history(o, run->fixtures, &run->sum);
    run->done++;
}

static void print_count(const char *text, uint64_t times, uint64_t histories)
{
    printf("%12llu  in %6llu histories  %s%s\n", (unsigned long long)times,
           (unsigned long long)histories, text, times == 0 ? "  (never: not tested)" : "");
}

static void print_counts(const struct tally *sum, uint64_t histories)
{
    printf("%llu histories\n", (unsigned long long)histories);
#define SIM_COUNT_PRINT(name, text) print_count(text, sum->times.name, sum->histories.name);
    SIM_COUNTS(SIM_COUNT_PRINT)
#undef SIM_COUNT_PRINT
}

static uint64_t number_of(const char *option, const char *text)
{
    char *end = NULL;
    uint64_t value = text == NULL ? 0 : strtoull(text, &end, 10);
    if (text == NULL || end == text || *end != '\0') {
        fprintf(stderr, "sim: %s needs a number; see sim --help\n", option);
        exit(2);
    }
    return value;
}

static void take_bug(struct options *o, const char *name)
{
#ifdef SIM_PLANTED
    o->expected = true;
    if (bugs_plant(name) != BUG_COUNT) {
        return;
    }
    fprintf(stderr, "sim: no bug '%s'; see bugs.h\n", name);
#else
    (void)o;
    fprintf(stderr, "sim: %s: bugs are planted in sim_bugs alone\n", name);
#endif
    exit(2);
}

/* An option without a value; false: it is none of these. */
static bool take_flag(struct run *run, const char *name)
{
    if (strcmp(name, "--help") == 0) {
        fputs(HELP, stdout);
        exit(0);
    }
    if (strcmp(name, "--clocks") == 0) {
        run->options.clocks = true;
        run->options.off |= faults_parse("clock"); /* it spares no clock */
        return true;
    }
    if (strcmp(name, "--liveness") == 0 || strcmp(name, "--lagging") == 0) {
        run->options.lagging = strcmp(name, "--lagging") == 0;
        run->options.liveness = true;
        run->options.off |= faults_profile("calm");
        return true;
    }
    if (strcmp(name, "--dishonest") == 0) {
        run->options.dishonest = true;
        return true;
    }
    if (strcmp(name, "--small-disks") == 0) {
        run->options.small_disks = run->options.prune = true;
        return true;
    }
    if (strcmp(name, "--index") == 0) {
        run->options.index = true;
        return true;
    }
    if (strcmp(name, "--timers") == 0) {
        run->options.timers = true;
        return true;
    }
    bool is_trace = strcmp(name, "--trace") == 0;
    bool is_minimise = strcmp(name, "--minimise") == 0;
    bool is_slow = strcmp(name, "--slow-leader") == 0;
    bool is_clock = strcmp(name, "--wrong-clock") == 0;
    bool is_burn = strcmp(name, "--burn") == 0;
    bool is_prune = strcmp(name, "--prune") == 0;
    run->options.prune = run->options.prune || is_prune;
    run->options.burn = run->options.burn || is_burn;
    run->options.wrong_clock = run->options.wrong_clock || is_clock;
    run->options.trace = run->options.trace || is_trace;
    run->minimise = run->minimise || is_minimise;
    run->options.slow_leader = run->options.slow_leader || is_slow;
    return is_trace || is_minimise || is_slow || is_clock || is_burn || is_prune;
}

static void take_option(struct run *run, const char *name, const char *value)
{
    struct options *o = &run->options;
    if (value == NULL) {
        fprintf(stderr, "sim: unknown option, or one without its value: %s\n%s", name, HELP);
        exit(2);
    }
    if (strcmp(name, "--bug") == 0) {
        take_bug(o, value);
    } else if (strcmp(name, "--off") == 0) {
        o->off |= faults_parse(value);
    } else if (strcmp(name, "--profile") == 0) {
        o->off |= faults_profile(value);
    } else if (strcmp(name, "--seeds") == 0) {
        run->seeds_path = value;
    } else if (strcmp(name, "--seed") == 0) {
        o->seed = number_of(name, value);
    } else if (strcmp(name, "--steps") == 0) {
        o->steps = number_of(name, value);
    } else if (strcmp(name, "--nodes") == 0) {
        o->nodes = (uint32_t)number_of(name, value);
    } else if (strcmp(name, "--level") == 0) {
        o->level = (uint32_t)number_of(name, value);
    } else if (strcmp(name, "--count") == 0) {
        run->count = number_of(name, value);
    } else {
        take_option(run, name, NULL);
    }
}

static void parse(int argc, char **argv, struct run *run)
{
    const struct options *o = &run->options;
    for (int i = 1; i < argc; i++) {
        if (!take_flag(run, argv[i])) {
            take_option(run, argv[i], argv[i + 1]);
            i++;
        }
    }
    if (o->nodes != 0 && (o->nodes < 3 || o->nodes == 6 || o->nodes > 7)) {
        fprintf(stderr, "sim: --nodes is 3, 4, 5 or 7\n");
        exit(2);
    }
    if (o->prune) {
        run->options.level = o->level > LEVEL_4 ? o->level : LEVEL_4;
        run->options.off |= faults_parse("council,keys,join");
    }
    if (o->level < 1 || o->level > LEVEL_KNOWN) {
        fprintf(stderr, "sim: --level is 1 to %d\n", LEVEL_KNOWN);
        exit(2);
    }
    run->options.timers = o->timers || o->level >= LEVEL_5;
    if (o->timers && o->level < LEVEL_3) {
        fprintf(stderr, "sim: --timers needs --level 3 or higher\n");
        exit(2);
    }
    if (o->level > 1) { /* no older release can run it */
        run->options.off |= faults_parse("upgrade");
    }
}

static void run_all(struct run *run)
{
    struct options o = run->options;
    o.first = o.seed;
    if (run->seeds_path != NULL) {
        seeds_run(run->seeds_path, &o, run_one, run);
        return;
    }
    for (uint64_t i = 0; i < run->count; i++) {
        run_one(run, &o);
        o.seed++;
    }
}

int main(int argc, char **argv)
{
    struct run run = {.options = {.seed = 1, .steps = STEPS_DEFAULT, .level = 1}, .count = 1};
    bool expected;
    parse(argc, argv, &run);
    expected = run.options.expected;
    if (run.minimise) {
        return minimise(&run.options, run_one, &run) ? 3 : 0;
    }
    run_all(&run);
    for (size_t i = 0; i <= SIM_FOUNDERS_MAX; i++) {
        fixture_free(run.fixtures[i]);
    }
    if (!run.options.trace) {
        print_counts(&run.sum, run.done);
    }
    if (expected) {
        fprintf(stderr, "sim: the planted bug was not found in %llu histories\n",
                (unsigned long long)run.done);
    }
    if (machine_has_jumped()) { /* a leak checker would find what those stacks held */
        fflush(NULL);
        _exit(expected);
    }
    return expected;
}
