/* Events through the product's evaluator and the reference: both must answer the same (both.h).
 * Each text is compiled at every level that takes it, and gets its part of the events:
 *   - those of its own tests, which come deep, each with variations on the state that it meets;
 *   - lives of random events, some of them varied, whose effects stay.
 * Quarter-hours of a large community come on top, if 0.6/solar.rules is among the texts.
 *
 *   rules_differ SEED COUNT TEXT... */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/limits.h"
#include "base/require.h"
#include "bench/law.h"
#include "crypto/sha256.h"
#include "tests/reference/both.h"
#include "tests/reference/vary.h"
#include "tests/vectors/rules_random.h"
#include "tests/vectors/test_files.h"

enum { LIFE_EVENTS = 300, OTHERS_ROWS = 3, VARIATIONS = 3, EVENTS_A_QUARTER_HOUR = 5000 };

/* Global, because the linker hands __wrap_rules_apply no context. */
static struct both both;
static struct seed seed;
static struct arena scratch;

static bool once(uint64_t n)
{
    return seed_below(&seed, n) == 0;
}

/* A message with an octet changed, or cut short, or followed by a beginning of itself, or with more
 * in its first field than name and value. */
static struct bytes damaged(struct bytes args)
{
    uint8_t *octets = arena_new(&scratch, 2, args.size);
    memcpy(octets, args.data, args.size);
    memcpy(octets + args.size, args.data, args.size);
    const size_t at = seed_below(&seed, args.size);
    if (args.size >= 2 && octets[1] < 126 && 2U + octets[1] <= args.size && once(8)) {
        const size_t end = 2U + octets[1];
        octets[end] = 0x0a; /* an empty name, which replaces the first */
        octets[end + 1] = 0;
        memcpy(octets + end + 2, args.data + end, args.size - end);
        octets[1] += 2;
        return bytes_of(octets, args.size + 2);
    }
    if (once(4)) {
        const size_t first = 2 + (size_t)octets[1]; /* the size of the first field, if short */
        const size_t part = once(2) && first <= args.size ? first : at;
        return bytes_of(octets, part + (once(2) ? args.size : 0));
    }
    octets[at] ^= (uint8_t)(1U << seed_below(&seed, 8));
    return bytes_of(octets, args.size);
}

/* The event with other arguments, in the scratch arena. */
static struct rules_event varied(struct rules_event ev)
{
    if (ev.parsed == NULL && ev.args.size > 0 && once(3)) {
        ev.args = damaged(ev.args);
        return ev;
    }
    struct raw *args = arena_new(&scratch, 1, sizeof *args);
    if (ev.parsed != NULL) {
        *args = *ev.parsed;
    } else if (!input_decode(ev.args, &scratch, args)) {
        return ev;
    }
    do {
        *args = vary(&seed, *args, &scratch);
    } while (once(3));
    ev.parsed = args;
    return ev;
}

static void try_variations(const struct rules_program *p, const struct rules_event *ev,
                           const struct rules_store *store, uint64_t count)
{
    for (uint64_t i = 0; i < count; i++) {
        struct rules_out out;
        arena_reset(&scratch);
        const struct rules_event other = varied(*ev);
        both.grown = once(8);
        both_apply(&both, p, &other, store, &out);
    }
    both.grown = false;
}

evaluator __wrap_rules_apply;

/* What the tests of a text do. */
void __wrap_rules_apply(const struct rules_program *program, const struct rules_event *event,
                        const struct rules_store *store, struct arena *arena, struct rules_out *ret)
{
    try_variations(program, event, store, VARIATIONS);
    both_apply(&both, program, event, store, ret);
    __real_rules_apply(program, event, store, arena, ret);
}

static void run_tests(const struct rules_program *p, uint64_t until)
{
    uint64_t before = UINT64_MAX;
    while (both.events < until && both.events != before) {
        before = both.events;
        const size_t first = p->test_count == 0 ? 0 : seed_below(&seed, p->test_count);
        for (size_t i = 0; i < p->test_count && both.events < until; i++) {
            struct rules_test_result result;
            int64_t steps = RULES_TESTS_STEPS_MAX;
            rules_test_run(p, (first + i) % p->test_count, &steps, &result);
        }
    }
}

/* The contract's own tests, or those of its folder, with a share of the events for each file. */
static void run_all_tests(const char *path, const struct rules_program *p, uint64_t share)
{
    struct compiled_tests tests = test_files_compile(path, p);
    run_tests(p, both.events + share);
    for (size_t i = 0; i < tests.count; i++) {
        run_tests(tests.files[i], both.events + share / tests.count);
    }
    test_files_free(&tests);
}

/* ---- lives ---- */

static void put_rows_of_others(struct random_law *r, struct memory *state)
{
    for (size_t i = 0; i < r->program->table_count; i++) {
        for (size_t n = 0; r->program->tables[i]->uses && n < OTHERS_ROWS; n++) {
            struct buf key;
            struct buf row;
            buf_init_in(&key, &scratch, RULES_JSON_BYTES_MAX);
            buf_init_in(&row, &scratch, RULES_JSON_BYTES_MAX);
            random_row(r, r->program->tables[i], &scratch, &key, &row);
            memory_put(state, buf_bytes(&key), buf_bytes(&row));
        }
    }
}

static void happen(const struct rules_program *p, struct rules_event ev, struct memory *state)
{
    struct rules_out out;
    ev.timers_waiting = once(200) ? RULES_TIMERS_WAITING_MAX - 1 : state->waiting;
    both_apply(&both, p, &ev, &state->store, &out);
    if (out.end == RULES_ACCEPTED) {
        memory_apply(state, &out, both.events);
    }
}

static void live(const struct rules_program *p, uint64_t until)
{
    struct random_law r;
    struct memory state;
    random_law_init(&r, p, seed_next(&seed));
    r.now.seconds += 86400 * (int64_t)seed_below(&seed, 400);
    memory_init(&state);
    put_rows_of_others(&r, &state);
    for (size_t i = 0; i < LIFE_EVENTS && both.events < until; i++) {
        struct rules_event ev;
        const struct memory_timer *t = once(2) ? memory_fire(&state, r.now) : NULL;
        arena_reset(&scratch);
        if (t != NULL) {
            ev = (struct rules_event){.name = t->event, .now = t->at, .args = t->args};
            ev.timer = ev.has_legal = true;
            ev.legal = t->legal;
        } else {
            random_event(&r, &scratch, &ev);
        }
        happen(p, once(3) ? varied(ev) : ev, &state);
    }
    memory_done(&state);
}

/* ---- texts ---- */

static void share_quarter_hours(struct bytes text, uint64_t count)
{
    struct law_host h;
    struct rules_event ev;
    law_host_init(&h, text);
    char *line = law_host_solar(&h);
    struct memory *state = run_state(h.run);
    require(law_host_event(&h, bytes_text(line), &ev));
    happen(h.program, ev, state);
    for (uint64_t i = 0; i < count; i++) {
        try_variations(h.program, &ev, &state->store, 1);
        /* a quarter-hour of another day of the month, whose rows are there */
        (void)snprintf(strstr(line, "\"start\":") + strlen("\"start\":\"2026-07-"), 3, "%02u",
                       1 + (unsigned)seed_below(&seed, 14));
        line[strlen(line)] = 'T';
        require(law_host_event(&h, bytes_text(line), &ev));
    }
    free(line);
    law_host_done(&h);
}

static void do_text(const char *path, uint64_t share, uint64_t quarter_hours)
{
    size_t size = 0;
    char *text = law_read_file(path, &size);
    struct rules_registry *registry = rules_registry_default();
    const uint64_t end = both.events + share;
    for (uint32_t level = RULES_LEVEL_FIRST; level <= RULES_LEVEL_LAST; level++) {
        const struct rules_env env = {registry, sha256, level};
        struct rules_program *p = NULL;
        struct rules_diag diag;
        if (failed(rules_compile(&env, bytes_of(text, size), &p, &diag))) {
            if (level == RULES_LEVEL_LAST) {
                die("%s:%u: %s", path, diag.line, diag.message);
            }
            continue;
        }
        const uint64_t left = end > both.events ? end - both.events : 0;
        const uint64_t part = left / (RULES_LEVEL_LAST + 1 - level);
        const uint64_t until = both.events + part;
        run_all_tests(path, p, part / 2);
        while (both.events < until && p->event_count > 0) {
            live(p, until);
        }
        rules_program_free(p);
    }
    if (strstr(path, "0.6/solar.rules") != NULL) {
        share_quarter_hours(bytes_of(text, size), quarter_hours);
    }
    rules_registry_free(registry);
    free(text);
}

static void report(void)
{
    printf("faults:");
    for (enum rules_fault f = RULES_FAULT_OVERFLOW; f <= RULES_FAULT_CIVIL; f++) {
        printf(" %llu %s", (unsigned long long)both.faults[f], rules_fault_name(f));
    }
    printf("\n%llu events, the same from both evaluators: %llu accepted, %llu rejected, %llu "
           "faults; %llu at their bound of steps\n",
           (unsigned long long)both.events, (unsigned long long)both.ends[RULES_ACCEPTED],
           (unsigned long long)both.ends[RULES_REJECTED],
           (unsigned long long)both.ends[RULES_FAULT], (unsigned long long)both.at_bound);
}

int main(int argc, char **argv)
{
    enum { FIRST_TEXT = 3 };
    if (argc <= FIRST_TEXT) {
        fprintf(stderr, "usage: rules_differ SEED COUNT TEXT...\n");
        return 2;
    }
    seed.state = strtoull(argv[1], NULL, 10);
    const uint64_t count = strtoull(argv[2], NULL, 10);
    both_init(&both);
    arena_init(&scratch, (size_t)RULES_APPLY_ARENA_MAX);
    for (int i = FIRST_TEXT; i < argc; i++) {
        do_text(argv[i], count / (uint64_t)(argc - FIRST_TEXT) + 1, count / EVENTS_A_QUARTER_HOUR);
    }
    report();
    arena_done(&scratch);
    both_done(&both);
    return both.ends[RULES_ACCEPTED] == 0 || both.ends[RULES_FAULT] == 0;
}
