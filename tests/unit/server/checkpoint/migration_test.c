/* A state gets another layout: killed at random moments while it is made again, and cut off at each
 * step while it takes the other one's place. By hand, on the data directory of a stopped node:
 *
 *   server_layout_test DATA [KILLS [SEED]]     docs/internals/testing.md */
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include <cmocka.h>

#include "base/clock.h"
#include "base/hex.h"
#include "base/require.h"
#include "faulty_files.h"
#include "ledger/tables/families.h"
#include "server/checkpoint/migration_work.h"
#include "storage/dir.h"
#include "storage/tree.h"
#include "world.h"

enum {
    BLOCKS = 100,
    PAYMENTS = 15, /* of a block: over a thousand records */
    KILLS = 8,
    SMALL_MIB = 16, /* flushed after each megabyte */
    HAND_MIB = 256,
};

static const char MAKE[] = "make"; /* what the process to be killed is told */
static const char *const CONTRACTS[] = {"tests/unit/ledger/bank.rules"};

static uint64_t random_state;

static uint64_t draw(uint64_t below)
{
    random_state = random_state * UINT64_C(6364136223846793005) + UINT64_C(1442695040888963407);
    return (random_state >> 33) % below;
}

struct place {
    struct faulty files; /* that never fail, and sync nothing: a kill takes no page away */
    struct fileops ops;
    struct checkpoint_paths paths;
    struct migration_plan plan;
    uint64_t all; /* bytes of blocks */
};

static bool go_on(void *ctx, uint64_t done, uint64_t all)
{
    struct place *p = ctx;
    p->all = all;
    return done <= all;
}

static void place_init(struct place *p, const char *dir, uint32_t memory_mib)
{
    *p = (struct place){0};
    p->ops = faulty_ops(&p->files);
    p->paths = (struct checkpoint_paths){.files = &p->ops, .data = dir};
    p->plan = (struct migration_plan){KV_LAYOUT_LAST, memory_mib, {go_on, p}};
}

struct told {
    struct ledger_facts facts;
    uint32_t layout;
    uint64_t bytes;
};

static void examine(const char *data, const char *name, struct told *ret)
{
    struct kv_options options = {.read_only = true};
    struct kv *kv = NULL;
    struct kv_stats stats;
    struct errtext why = {""};
    char path[512];
    ledger_kv_families(&options);
    snprintf(path, sizeof path, "%s/%s", data, name);
    err e = kv_open(path, &options, &kv, &why);
    if (!failed(e)) {
        e = ledger_examine(kv, &ret->facts, &why);
        kv_stats(kv, &stats);
        ret->layout = kv_layout(kv);
        ret->bytes = stats.disk_bytes;
    }
    kv_close(kv);
    if (failed(e)) {
        die("%s: %s", path, why.text);
    }
}

/* ---- kills ---- */

/* In a process of its own, which ends after that long; 0: whenever it is done. True: it was. It is
 * another program (main): threads of RocksDB do not come along with a fork. */
static bool make_for(const struct place *p, uint64_t ns)
{
    char mib[16];
    snprintf(mib, sizeof mib, "%u", p->plan.memory_mib);
    pid_t child = fork();
    require(child >= 0);
    if (child == 0) {
        execl("/proc/self/exe", "server_layout_test", MAKE, p->paths.data, mib, (char *)NULL);
        _exit(127);
    }
    if (ns > 0) {
        const struct timespec wait = {(time_t)(ns / NS_PER_S), (long)(ns % NS_PER_S)};
        (void)nanosleep(&wait, NULL);
        (void)kill(child, SIGKILL);
    }
    int status = 0;
    require(waitpid(child, &status, 0) == child);
    require(!WIFEXITED(status) || WEXITSTATUS(status) == 0);
    return WIFEXITED(status);
}

static int make(const char *data, uint32_t memory_mib)
{
    struct place p;
    struct errtext why = {""};
    place_init(&p, data, memory_mib);
    err e = migration_make(&p.paths, &p.plan, &why);
    if (failed(e)) {
        fprintf(stderr, "%s\n", why.text);
    }
    return failed(e) ? 1 : 0;
}

static uint64_t now_ns(void)
{
    const struct clock clock = clock_system();
    return clock_monotonic_ns(&clock);
}

/* Killed so often, at moments spread over what the work would take, then left alone. */
static void make_with_kills(struct place *p, uint64_t kills, uint64_t work_ns)
{
    for (uint64_t i = 0; i < kills; i++) {
        uint64_t ms = 1 + draw(1 + work_ns / NS_PER_MS / (kills < 4 ? 1 : kills / 4));
        bool done = make_for(p, ms * NS_PER_MS);
        printf("killed after %llu ms%s\n", (unsigned long long)ms, done ? ": it was done" : "");
    }
    require(make_for(p, 0));
}

static void world_of_payments(struct world *w)
{
    static const char *const NAMES[] = {"anna", "bert", "carl", "dora"};
    world_open(w, CONTRACTS, 1);
    for (uint32_t i = 0; i < BLOCKS; i++) {
        struct plan plan = {.signers = {KEY_TELLER}, .on_behalf = "teller", .serial = i + 1};
        for (uint32_t k = 0; k < PAYMENTS; k++) {
            const char *who = NAMES[(i + k) % 4];
            const char *args = i == 0 ? arena_printf(&w->arena, "{\"who\":\"%s\"}", who)
                                      : arena_printf(&w->arena,
                                                     "{\"giver\":\"%s\",\"taker\":\"%s\","
                                                     "\"amount\":\"0.0%u EUR\"}",
                                                     who, NAMES[(i * k + 1) % 4], k % 10);
            plan.actions[k] = (struct action){"test.bank", i == 0 ? "open" : "pay", args};
        }
        struct bytes envelope = world_envelope(w, &plan);
        (void)world_apply(w, &envelope, 1);
        arena_reset(&w->arena);
    }
}

/* A ledger that all tests begin with, closed. */
static char origin[64];

static int make_origin(void **state)
{
    struct world w;
    struct errtext why;
    struct place p;
    world_of_payments(&w);
    ledger_close(w.ledger);
    kv_close(w.kv);
    w.ledger = NULL;
    w.kv = NULL;
    snprintf(origin, sizeof origin, "/tmp/concordat-layout-XXXXXX");
    place_init(&p, origin, SMALL_MIB);
    bool failing = mkdtemp(origin) == NULL || failed(tree_clone(&p.ops, w.dir, origin, &why));
    world_close(&w);
    return failing;
}

static int drop_origin(void **state)
{
    return failed(dir_remove(origin, NULL));
}

/* A node's data directory with its state. */
static void place_open(struct place *p, char dir[64])
{
    char state[128];
    struct errtext why;
    snprintf(dir, 64, "/tmp/concordat-layout-XXXXXX");
    require(mkdtemp(dir) != NULL);
    snprintf(state, sizeof state, "%s/state", dir);
    place_init(p, dir, SMALL_MIB);
    assert_false(failed(tree_clone(&p->ops, origin, state, &why)));
}

static void it_goes_on_after_each_kill(void **state)
{
    struct place p;
    struct told before;
    struct told after;
    char dir[64];
    place_open(&p, dir);
    examine(dir, "state", &before);
    const uint64_t began = now_ns();
    assert_true(make_for(&p, 0));
    const uint64_t work_ns = now_ns() - began;
    assert_false(failed(migration_give_up(&p.paths, NULL)));
    make_with_kills(&p, KILLS, work_ns);
    examine(dir, "state.made", &after);
    assert_int_equal(before.layout, KV_LAYOUT_FIRST);
    assert_int_equal(after.layout, KV_LAYOUT_LAST);
    assert_memory_equal(&before.facts, &after.facts, sizeof before.facts);
    assert_true(after.facts.head.position >= BLOCKS);
    assert_false(failed(dir_remove(dir, NULL)));
}

/* ---- the switch ---- */

static void an_outdated_result_is_recognized(void **state)
{
    struct place p;
    struct world w;
    struct errtext why;
    char dir[64];
    place_open(&p, dir);
    assert_false(migration_is_behind(&p.paths));
    world_open(&w, CONTRACTS, 1);
    ledger_close(w.ledger);
    kv_close(w.kv);
    w.ledger = NULL;
    w.kv = NULL;
    const struct checkpoint_path made = checkpoint_path(&p.paths, "state.made", NULL);
    assert_false(failed(tree_clone(&p.ops, w.dir, made.text, &why)));
    world_close(&w);
    assert_true(migration_is_behind(&p.paths));
    assert_false(failed(migration_give_up(&p.paths, &why)));
    assert_true(make_for(&p, 0));
    assert_false(migration_is_behind(&p.paths));
    assert_false(failed(dir_remove(dir, NULL)));
}

static void a_switch_survives_a_fault_at_every_step(void **state)
{
    struct place p;
    struct told before;
    struct told after;
    char dir[64];
    char copy[80];
    uint64_t steps = 0;
    bool whole = false;
    place_open(&p, dir);
    assert_true(make_for(&p, 0));
    examine(dir, "state", &before);
    const uint64_t index = before.facts.applied_index;
    for (uint64_t at = 2; !whole; at += 2) {
        struct errtext why;
        bool switched = false;
        struct faulty f = {.at = at / 2, .takes_effect = at % 2 == 1};
        struct fileops ops = faulty_ops(&f);
        struct checkpoint_paths faulty = {.files = &ops, .data = copy};
        struct checkpoint_paths sound = {.files = &p.ops, .data = copy};
        snprintf(copy, sizeof copy, "%s/copy", dir);
        assert_false(failed(dir_make(copy, &why)));
        for (int i = 0; i < 2; i++) {
            const char *name = i == 0 ? "state" : "state.made";
            struct checkpoint_path from = checkpoint_path(&p.paths, name, NULL);
            struct checkpoint_path to = checkpoint_path(&sound, name, NULL);
            assert_false(failed(tree_clone(&p.ops, from.text, to.text, &why)));
        }
        whole = !failed(migration_switch(&faulty, 1, index, &switched, &why));
        assert_true(whole == switched);
        /* The next start. */
        assert_false(failed(migration_recover(&sound, &why)));
        assert_false(failed(migration_switch(&sound, 1, index, &switched, &why)));
        examine(copy, "state", &after);
        assert_int_equal(after.layout, KV_LAYOUT_LAST);
        assert_memory_equal(&before.facts, &after.facts, sizeof before.facts);
        assert_false(failed(dir_remove(copy, &why)));
        steps++;
    }
    assert_true(steps > 5);
    assert_false(failed(dir_remove(dir, NULL)));
}

/* The log must have what comes after it, else another run brings it up to date. */
static void a_log_that_does_not_follow_is_waited_for(void **state)
{
    struct place p;
    struct told told;
    struct errtext why;
    char dir[64];
    bool switched = true;
    place_open(&p, dir);
    assert_false(failed(migration_switch(&p.paths, 1, 1000, &switched, &why)));
    assert_false(switched); /* nothing was made */
    assert_true(make_for(&p, 0));
    examine(dir, "state", &told);
    const uint64_t index = told.facts.applied_index;
    assert_false(failed(migration_switch(&p.paths, index + 2, index + 9, &switched, &why)));
    assert_false(switched);
    assert_false(failed(migration_switch(&p.paths, 1, index - 1, &switched, &why)));
    assert_false(switched);
    assert_true(make_for(&p, 0)); /* goes on from the whole one */
    assert_false(failed(migration_switch(&p.paths, index + 1, index, &switched, &why)));
    assert_true(switched);
    assert_false(failed(dir_remove(dir, NULL)));
}

static struct kv *open_state(const struct place *p)
{
    struct kv_options options = {0};
    struct kv *kv = NULL;
    struct errtext why;
    ledger_kv_families(&options);
    assert_false(
        failed(kv_open(checkpoint_path(&p->paths, "state", NULL).text, &options, &kv, &why)));
    return kv;
}

/* No block brings them back, and clients that were away find today's charter through them. */
static void heads_that_were_signed_meanwhile_stay(void **state)
{
    const struct bytes key = bytes_of("\0\0\0\0\0\0\0\7", 8);
    struct place p;
    struct told told;
    struct errtext why;
    struct buf value;
    char dir[64];
    bool switched = false;
    place_open(&p, dir);
    assert_true(make_for(&p, 0));
    examine(dir, "state", &told);
    struct kv *kv = open_state(&p);
    struct kv_batch *b = kv_batch_new();
    kv_batch_put(b, kv, FAMILY_HEADS, key, bytes_text("a head"));
    assert_false(failed(kv_commit(kv, b, false, &why)));
    kv_batch_free(b);
    kv_close(kv);
    assert_false(failed(migration_switch(&p.paths, 1, told.facts.applied_index, &switched, &why)));
    kv = open_state(&p);
    assert_int_equal(kv_layout(kv), KV_LAYOUT_LAST);
    buf_init(&value, 64);
    assert_false(failed(kv_get(kv, FAMILY_HEADS, key, &value, &why)));
    assert_true(bytes_equal(buf_bytes(&value), bytes_text("a head")));
    buf_done(&value);
    kv_close(kv);
    assert_false(failed(dir_remove(dir, NULL)));
}

/* ---- by hand ---- */

static void tell(const char *what, const struct told *t)
{
    char digest[65];
    hex_encode(bytes_of(t->facts.state_digest, 32), digest);
    printf("%s: layout %u, %llu MiB, height %llu, %llu records, state digest %s\n", what, t->layout,
           (unsigned long long)(t->bytes >> 20), (unsigned long long)t->facts.head.height,
           (unsigned long long)t->facts.head.position, digest);
}

static int by_hand(const char *data, uint64_t kills, uint64_t seed)
{
    struct place p;
    struct told before;
    struct told after;
    random_state = seed;
    place_init(&p, data, HAND_MIB);
    examine(data, "state", &before);
    tell("state", &before);
    if (failed(migration_give_up(&p.paths, NULL))) {
        return 1;
    }
    const uint64_t began = now_ns();
    require(make_for(&p, 0));
    const uint64_t work_ns = now_ns() - began;
    printf("made again in %llu s\n", (unsigned long long)(work_ns / NS_PER_S));
    if (kills > 0 && !failed(migration_give_up(&p.paths, NULL))) {
        make_with_kills(&p, kills, work_ns);
    }
    examine(data, "state.made", &after);
    tell("state.made", &after);
    bool same = memcmp(&before.facts, &after.facts, sizeof before.facts) == 0;
    printf("%s, seed %llu\n", same ? "the same" : "ANOTHER ONE", (unsigned long long)seed);
    return same ? 0 : 1;
}

int main(int argc, char **argv)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(it_goes_on_after_each_kill),
        cmocka_unit_test(an_outdated_result_is_recognized),
        cmocka_unit_test(a_switch_survives_a_fault_at_every_step),
        cmocka_unit_test(a_log_that_does_not_follow_is_waited_for),
        cmocka_unit_test(heads_that_were_signed_meanwhile_stay),
    };
    const uint64_t seed = argc > 3 ? strtoull(argv[3], NULL, 10) : (uint64_t)time(NULL);
    (void)setvbuf(stdout, NULL, _IONBF, 0); /* children must not print it again */
    if (argc == 4 && strcmp(argv[1], MAKE) == 0) {
        return make(argv[2], (uint32_t)strtoul(argv[3], NULL, 10));
    }
    if (argc > 1) {
        return by_hand(argv[1], argc > 2 ? strtoull(argv[2], NULL, 10) : 0, seed);
    }
    random_state = seed;
    printf("seed %llu\n", (unsigned long long)seed);
    return cmocka_run_group_tests(tests, make_origin, drop_origin);
}
