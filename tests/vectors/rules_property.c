/* Random events through contracts, and what must hold of each (testing.md). Half of them are
 * of random values; the other half, where tests/vectors/contracts_events tells a life of the
 * contract, are its events in their order with a digit changed here and there: those come deeper.
 *   - it costs no more than its static bound: steps, effects, bytes of effects and trace;
 *   - the same event on the same state gives the same bytes;
 *   - its recorded effects alone give the same postings, rows and timers;
 *   - what is refused has no effects; every measure sums to zero over all accounts;
 *   - whatever anybody says to a contract that is delivered is decided: nothing ends in a fault;
 *   - shares of `apportion` are those of a naive oracle; what `clear` buys is what it sells.
 * The last line is the digest over everything: another build must print the same one.
 *
 *   rules_property [--seed S] [--count N] CONTRACT... */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "base/limits.h"
#include "base/mem.h"
#include "base/require.h"
#include "crypto/sha256.h"
#include "rules/eval/adopt.h"
#include "rules/model/civil.h"
#include "rules/model/json.h"
#include "rules/model/program.h"
#include "rules/tools/memory.h"
#include "rules_random.h"

enum {
    LIFE_EVENTS = 500,          /* then the state begins anew, before tables are full */
    OTHERS_ROWS = 24,           /* of a table that the contract reads of another */
    STORY_BYTES_MAX = 64 << 10, /* of the events that tell a life */
};

struct run {
    struct rules_program *program;
    struct random_law random;
    struct rules_run *run;
    struct memory *state; /* of the run */
    struct arena arena;   /* of one event */
    char *story;          /* lines of events; empty if there are none for this contract */
    struct bytes rest;    /* what this life has still to do of it */
    uint8_t digest[RULES_HASH_SIZE];
    uint64_t events, ends[4], timers, shared, cleared;
    uint64_t index; /* of the life */
};

#define TEN_YEARS_S INT64_C(315360000) /* a change of a year's first digit would end all terms */

#define must(fact, ...)                                                                            \
    do {                                                                                           \
        if (!(fact)) {                                                                             \
            fprintf(stderr, "%s, event %llu: ", (const char *)u->program->facts.contract.data,    \
                    (unsigned long long)u->events);                                                \
            fprintf(stderr, __VA_ARGS__);                                                          \
            fprintf(stderr, "\n");                                                                 \
            exit(1);                                                                               \
        }                                                                                          \
    } while (0)

/* ---- apportion and clear, as the trace tells them ---- */

/* The whole number of quanta in "-7.85 EUR", "40*1/3 EUR" or 3. */
static int128 quanta_of(const struct raw *v)
{
    if (v->kind == RAW_INT) {
        return v->as.number;
    }
    int128 n = 0;
    bool negative = false;
    for (size_t i = 0; v->kind == RAW_TEXT && i < v->as.text.size; i++) {
        uint8_t c = v->as.text.data[i];
        if (c == ' ' || c == '*') {
            break;
        }
        negative = negative || c == '-';
        if (c >= '0' && c <= '9') {
            n = n * 10 + (c - '0');
        }
    }
    return negative ? -n : n;
}

/* The remainder that an item leaves, and how many items stand before it in the order of the missing
 * units: larger remainders, then earlier items. */
static int128 naive_share(int128 total, int128 sum, const struct raw *weights, size_t i)
{
    size_t count = weights->as.list.count;
    int128 given = 0;
    int128 mine = total * quanta_of(&weights->as.list.items[i]) % sum;
    int128 before = 0;
    for (size_t k = 0; k < count; k++) {
        int128 product = total * quanta_of(&weights->as.list.items[k]);
        given += product / sum;
        before += product % sum > mine || (product % sum == mine && k < i);
    }
    return total * quanta_of(&weights->as.list.items[i]) / sum + (before < total - given);
}

static void check_apportion(struct run *u, const struct raw *e)
{
    int128 total = quanta_of(&e->as.list.items[3]);
    const struct raw *weights = &e->as.list.items[4];
    const struct raw *shares = &e->as.list.items[5];
    int128 sum = 0;
    int128 got = 0;
    must(weights->as.list.count == shares->as.list.count, "a share for each weight");
    for (size_t i = 0; i < weights->as.list.count; i++) {
        sum += quanta_of(&weights->as.list.items[i]);
        got += quanta_of(&shares->as.list.items[i]);
    }
    must(got == total || weights->as.list.count == 0, "the shares sum to the total");
    for (size_t i = 0; i < weights->as.list.count; i++) {
        int128 want = total == 0 ? 0 : naive_share(total, sum, weights, i);
        must(quanta_of(&shares->as.list.items[i]) == want, "share %zu differs", i);
    }
    u->shared++;
}

static void check_clear(struct run *u, const struct raw *e)
{
    int128 sides[2] = {0, 0};
    for (size_t s = 0; s < 2; s++) {
        const struct raw *shares = &e->as.list.items[4 + s];
        for (size_t i = 0; i < shares->as.list.count; i++) {
            int128 share = quanta_of(&shares->as.list.items[i]);
            must(share >= 0, "a share below zero");
            sides[s] += share;
        }
    }
    must(sides[0] == sides[1], "what is bought is sold");
    must(e->as.list.items[3].kind != RAW_NONE || sides[0] == 0, "no price, no trade");
    u->cleared++;
}

static void check_trace(struct run *u, struct bytes trace)
{
    struct arena a;
    struct raw list;
    arena_init(&a, (size_t)RULES_APPLY_ARENA_MAX);
    must(json_parse(trace, &a, &list) == NULL && list.kind == RAW_LIST, "the trace is a list");
    for (size_t i = 0; i < list.as.list.count; i++) {
        const struct raw *e = &list.as.list.items[i];
        must(e->kind == RAW_LIST && e->as.list.count >= 3, "a trace entry has a kind");
        struct bytes kind = e->as.list.items[2].as.text;
        if (bytes_equal(kind, bytes_text("apportion"))) {
            check_apportion(u, e);
        } else if (bytes_equal(kind, bytes_text("clear"))) {
            check_clear(u, e);
        }
    }
    arena_done(&a);
}

/* ---- bounds, sums, sameness ---- */

static void check_bound(struct run *u, const struct rules_event *ev, const struct rules_out *out)
{
    const struct rules_event_facts *f = rules_program_event_find(u->program, ev->name);
    size_t effects =
        out->posting_count + out->row_count + out->emit_count + out->schedule_count;
    must(f != NULL, "events are declared");
    must(out->spent <= f->bound.steps, "%lld steps of %lld", (long long)out->spent,
         (long long)f->bound.steps);
    must((int64_t)effects <= f->bound.effects, "%zu effects of %lld", effects,
         (long long)f->bound.effects);
    must((int64_t)(out->effects.size + out->trace.size) <= f->bound.bytes, "%zu bytes of %lld",
         out->effects.size + out->trace.size, (long long)f->bound.bytes);
    must(out->end == RULES_ACCEPTED || (effects == 0 && out->effects.size == 2),
         "only what is accepted has effects");
}

static void check_same(struct run *u, const struct rules_event *ev, const struct rules_out *out)
{
    struct arena a;
    struct rules_out again;
    arena_init(&a, (size_t)RULES_APPLY_ARENA_MAX);
    rules_apply(u->program, ev, &u->state->store, &a, &again);
    must(bytes_equal(out->outcome, again.outcome) && bytes_equal(out->effects, again.effects) &&
             bytes_equal(out->trace, again.trace),
         "the same event gives other bytes");
    arena_done(&a);
}

static void check_adopted(struct run *u, const struct rules_out *out)
{
    struct rules_out again = {.effects = out->effects};
    must(rules_adopt(u->program, &u->state->store, &u->arena, &again) &&
             again.posting_count == out->posting_count && again.row_count == out->row_count &&
             again.schedule_count == out->schedule_count,
         "not adopted: %.*s", (int)out->effects.size, (const char *)out->effects.data);
    for (size_t i = 0; i < out->posting_count; i++) {
        const struct rules_posting *a = &out->postings[i], *b = &again.postings[i];
        must(bytes_equal(a->debit, b->debit) && bytes_equal(a->credit, b->credit) &&
                 a->quanta == b->quanta && bytes_equal(a->clause, b->clause) && a->unit == b->unit,
             "posting %zu is adopted as another one", i);
    }
    for (size_t i = 0; i < out->row_count; i++) {
        const struct rules_row_change *a = &out->rows[i], *b = &again.rows[i];
        must(bytes_equal(a->key, b->key) && bytes_equal(a->row, b->row) && a->removed == b->removed,
             "row %zu is adopted as another one", i);
    }
    for (size_t i = 0; i < out->schedule_count; i++) {
        const struct rules_schedule *a = &out->schedules[i], *b = &again.schedules[i];
        must(bytes_equal(a->args, b->args) && memcmp(a->hash, b->hash, sizeof a->hash) == 0 &&
                 a->at.seconds == b->at.seconds && a->legal == b->legal,
             "timer %zu is adopted as another one", i);
    }
}

/* The family of an account key; issuance accounts included. */
static const struct family *family_of(const struct rules_program *p, struct bytes key)
{
    for (size_t i = 0; i < p->family_count; i++) {
        const struct family *f = p->families[i];
        if (bytes_has_prefix(key, f->prefix) || bytes_equal(key, f->issuance)) {
            return f;
        }
    }
    return NULL;
}

static void check_sums(struct run *u)
{
    const struct rules_program *p = u->program;
    for (size_t i = 0; i < p->family_count; i++) {
        const struct measure *m = p->families[i]->type->measure;
        int128 sum = 0;
        for (const struct tree_node *n = tree_first(&u->state->accounts); n != NULL; n = n->next) {
            const struct family *f = family_of(p, n->key);
            must(f != NULL, "an account belongs to a family");
            sum += f->type->measure == m ? *(const int64_t *)n->value : 0;
        }
        must(sum == 0, "the accounts in %s do not sum to zero", (const char *)m->name.data);
    }
}

/* ---- one event ---- */

static void do_event(struct run *u, const struct rules_event *ev)
{
    struct rules_out out;
    rules_apply(u->program, ev, &u->state->store, &u->arena, &out);
    u->events++;
    u->index++;
    u->ends[out.end]++;
    must(out.end != RULES_FAULT, "a fault: %.*s", (int)out.outcome.size,
         (const char *)out.outcome.data);
    check_bound(u, ev, &out);
    check_trace(u, out.trace);
    if (u->events % 16 == 0) {
        check_same(u, ev, &out);
    }
    rules_digest(sha256, u->digest, ev->hash, u->program->facts.text_hash, &out);
    if (out.end == RULES_ACCEPTED) {
        check_adopted(u, &out);
        memory_apply(u->state, &out, u->index);
    }
    if (u->events % 64 == 0) {
        check_sums(u);
    }
}

static void do_timers(struct run *u, struct rules_time now)
{
    struct memory_timer *t;
    for (size_t fired = 0; fired < RULES_TIMERS_MAX && (t = memory_fire(u->state, now)) != NULL;
         fired++) {
        struct rules_event ev = {
            .name = t->event,
            .now = t->at,
            .has_legal = true,
            .legal = t->legal,
            .args = t->args,
            .timer = true,
            .timers_waiting = u->state->waiting,
        };
        memcpy(ev.hash, t->hash, sizeof ev.hash);
        arena_reset(&u->arena);
        do_event(u, &ev);
        u->timers++;
    }
}

/* ---- a life ---- */

/* What the contracts that this one reads may have written. */
static void put_rows_of_others(struct run *u)
{
    for (size_t i = 0; i < u->program->table_count; i++) {
        const struct table *t = u->program->tables[i];
        uint32_t rows = t->max > 0 && t->max < OTHERS_ROWS ? t->max : OTHERS_ROWS;
        for (uint32_t n = 0; t->uses && n < rows; n++) {
            struct buf key;
            struct buf row;
            buf_init(&key, RULES_JSON_BYTES_MAX);
            buf_init(&row, RULES_JSON_BYTES_MAX);
            random_row(&u->random, t, &u->arena, &key, &row);
            memory_put(u->state, buf_bytes(&key), buf_bytes(&row));
            buf_done(&key);
            buf_done(&row);
        }
    }
}

static void begin_life(struct run *u)
{
    u->run = rules_run_new(u->program);
    u->state = run_state(u->run);
    u->rest = bytes_text(u->story);
    u->index = 0;
    if (u->rest.size == 0) {
        put_rows_of_others(u);
    } else {
        u->random.now.seconds = (int64_t)u->program->facts.effective * 86400 + 43200;
    }
}

/* Copies the line and changes up to two of its digits, or none. */
static struct bytes changed(struct run *u, struct bytes line)
{
    uint8_t *copy = arena_new(&u->arena, line.size + 1, 1);
    memcpy(copy, line.data, line.size);
    for (uint64_t n = seed_below(&u->random.seed, 3); n > 0; n--) {
        size_t at = (size_t)seed_below(&u->random.seed, line.size);
        for (size_t i = 0; i < line.size; i++, at = (at + 1) % line.size) {
            if (copy[at] >= '0' && copy[at] <= '9') {
                copy[at] = (uint8_t)('0' + seed_below(&u->random.seed, 10));
                break;
            }
        }
    }
    return bytes_of(copy, line.size);
}

/* The event that a line tells; its time is not before that of the last one. False: a change made it
 * another kind of line, or malformed. */
static bool event_of(struct run *u, struct bytes line, struct rules_event *ret)
{
    struct raw *object = arena_new(&u->arena, 1, sizeof *object);
    const struct raw *name, *by, *now;
    struct civil_time t;
    if (json_parse(line, &u->arena, object) != NULL ||
        (name = json_member(object, "event")) == NULL ||
        (by = json_member(object, "by")) == NULL || (now = json_member(object, "now")) == NULL ||
        civil_time_parse(now->as.text, &t) != NUM_OK) {
        return false;
    }
    struct bytes *signers = arena_new(&u->arena, by->as.list.count + 1, sizeof *signers);
    for (size_t i = 0; i < by->as.list.count; i++) {
        signers[i] = by->as.list.items[i].as.text;
    }
    if (t.seconds > u->random.now.seconds && t.seconds < u->random.now.seconds + TEN_YEARS_S) {
        u->random.now = (struct rules_time){t.seconds, t.nanos};
    }
    *ret = (struct rules_event){.name = name->as.text,
                                .signers = signers,
                                .signer_count = by->as.list.count,
                                .now = u->random.now,
                                .parsed = json_member(object, "args")};
    sha256(line.data, line.size, ret->hash);
    return ret->parsed != NULL;
}

/* The next event of the story, if it is not over; its silent lines are done on the way. */
static bool story_event(struct run *u, struct rules_event *ret)
{
    while (u->rest.size > 0) {
        const uint8_t *end = memchr(u->rest.data, '\n', u->rest.size);
        size_t size = end == NULL ? u->rest.size : (size_t)(end - u->rest.data);
        struct bytes line = bytes_of(u->rest.data, size);
        size += end == NULL ? 0 : 1;
        u->rest = bytes_of(u->rest.data + size, u->rest.size - size);
        if (bytes_has_prefix(line, bytes_text("{\"given\""))) {
            struct buf none;
            buf_init(&none, 1);
            must(!failed(rules_run_line(u->run, line, &none, NULL)), "a row of the story");
            buf_done(&none);
        } else if (line.size > 0 && event_of(u, changed(u, line), ret)) {
            return true;
        }
    }
    return false;
}

/* A life ends when its story is told; one without a story, after so many events. */
static bool life_is_over(const struct run *u)
{
    return u->story[0] == '\0' ? u->index >= LIFE_EVENTS : u->rest.size == 0;
}

static void do_contract(struct run *u, uint64_t count)
{
    begin_life(u);
    while (u->events < count) {
        struct rules_event ev;
        arena_reset(&u->arena);
        if (u->events % 2 == 0 || !story_event(u, &ev)) {
            random_event(&u->random, &u->arena, &ev);
        }
        struct arena kept = u->arena; /* the event outlives the timers before it */
        arena_init(&u->arena, (size_t)RULES_APPLY_ARENA_MAX);
        do_timers(u, ev.now);
        ev.timers_due = memory_due(u->state, ev.now);
        ev.timers_waiting = u->state->waiting;
        do_event(u, &ev);
        arena_done(&u->arena);
        u->arena = kept;
        if (life_is_over(u)) {
            check_sums(u);
            rules_run_free(u->run);
            begin_life(u);
        }
    }
    check_sums(u);
    rules_run_free(u->run);
}

/* ---- all ---- */

/* The text of a file, empty if there is none; the caller frees it. */
static char *read_text(const char *path, size_t size_max)
{
    char *text = mem_new(size_max + 1, 1);
    FILE *f = fopen(path, "rb");
    size_t size = f == NULL ? 0 : fread(text, 1, size_max, f);
    require(f == NULL || fclose(f) == 0);
    require(size < size_max);
    text[size] = '\0';
    return text;
}

static struct rules_program *compile(const char *path, const struct rules_registry *registry)
{
    struct rules_env env = {registry, sha256, RULES_LEVEL_LAST};
    struct rules_program *p = NULL;
    struct rules_diag diag;
    char *text = read_text(path, CONTRACT_BYTES_MAX);
    if (failed(rules_compile(&env, bytes_text(text), &p, &diag))) {
        fprintf(stderr, "%s does not compile\n", path);
        exit(1);
    }
    free(text);
    return p;
}

/* FOLDER/contracts/NAME.rules has its story in FOLDER/tests/vectors/contracts_events. */
static char *read_story(const char *path)
{
    char name[1024];
    const char *file = strrchr(path, '/');
    size_t folder = file == NULL ? 0 : (size_t)(file - path) + 1;
    (void)snprintf(name, sizeof name, "%.*s../tests/vectors/contracts_events/%.*s.events.jsonl",
                   (int)folder, path, (int)(strlen(path + folder) - strlen(".rules")),
                   path + folder);
    return read_text(name, STORY_BYTES_MAX);
}

static void one_contract(const char *path, uint64_t seed, uint64_t count,
                         uint8_t digest[RULES_HASH_SIZE])
{
    struct rules_registry *registry = rules_registry_default();
    struct run u = {.program = compile(path, registry), .story = read_story(path)};
    random_law_init(&u.random, u.program, seed);
    arena_init(&u.arena, (size_t)RULES_APPLY_ARENA_MAX);
    do_contract(&u, count);
    printf("%-28.*s %llu events: %llu accepted, %llu rejected; %llu timers, %llu "
           "shared out, %llu cleared\n",
           (int)u.program->facts.contract.size, (const char *)u.program->facts.contract.data,
           (unsigned long long)u.events, (unsigned long long)u.ends[RULES_ACCEPTED],
           (unsigned long long)u.ends[RULES_REJECTED], (unsigned long long)u.timers,
           (unsigned long long)u.shared, (unsigned long long)u.cleared);
    if (u.ends[RULES_ACCEPTED] == 0) {
        fprintf(stderr, "nothing was accepted, so nothing but the input check was tested\n");
        exit(1);
    }
    uint8_t both[2 * RULES_HASH_SIZE];
    memcpy(both, digest, RULES_HASH_SIZE);
    memcpy(both + RULES_HASH_SIZE, u.digest, RULES_HASH_SIZE);
    sha256(both, sizeof both, digest);
    arena_done(&u.arena);
    rules_program_free(u.program);
    rules_registry_free(registry);
    free(u.story);
}

int main(int argc, char **argv)
{
    uint64_t seed = (uint64_t)time(NULL);
    uint64_t count = 100000;
    int first = 1;
    while (first + 1 < argc && strncmp(argv[first], "--", 2) == 0) {
        uint64_t value = strtoull(argv[first + 1], NULL, 0);
        if (strcmp(argv[first], "--seed") == 0) {
            seed = value;
        } else if (strcmp(argv[first], "--count") == 0) {
            count = value;
        } else {
            break;
        }
        first += 2;
    }
    if (first >= argc || argv[first][0] == '-') {
        fprintf(stderr, "usage: rules_property [--seed S] [--count N] CONTRACT...\n");
        return 2;
    }
    uint8_t digest[RULES_HASH_SIZE] = {0};
    printf("seed %llu\n", (unsigned long long)seed);
    uint64_t each = count / (uint64_t)(argc - first) + 1;
    for (int i = first; i < argc; i++) {
        one_contract(argv[i], seed + (uint64_t)i, each, digest);
    }
    printf("digest ");
    for (size_t i = 0; i < RULES_HASH_SIZE; i++) {
        printf("%02x", digest[i]);
    }
    printf("\n");
    return 0;
}
