/* The worked examples of a contract (section 14). */
#include "rules/tools/test_run.h"

#include <stdio.h>
#include <string.h>

#include "base/limits.h"
#include "base/require.h"
#include "rules/eval/eval.h"
#include "rules/model/canon.h"
#include "rules/model/compile.h"
#include "rules/model/input.h"
#include "rules/tools/memory.h"

enum { STEPS_OF_A_STEP = 1000 }; /* a machine of its own: some 10 us */
enum { EMITTED_BYTES_MAX = 16 << 20, EMITTED_BYTES_A_STEP = 16 };

struct testing {
    const struct rules_program *p;
    const struct test *test;
    const struct test_assertions *assertions;
    test_observer *observer;
    void *observer_ctx;
    struct memory state;
    struct rules_time now;
    bool has_begun; /* an event has happened or time has passed, so time cannot go back */
    uint64_t results;
    struct buf emitted; /* by the last `when` or `wait`: a line "NAME RECORD" each */
    int64_t *steps;     /* left */
    struct rules_test_result *result;
};

static bool fail(struct testing *t, const struct step *s, const char *why, struct bytes what)
{
    t->result->line = s->line;
    (void)snprintf(t->result->message, sizeof t->result->message, "%s%.*s", why, (int)what.size,
                   what.size > 0 ? (const char *)what.data : "");
    return false;
}

/* Behind the name of a fault. A ledger at level 1 records these messages without it. */
static void add_missing(struct testing *t, struct bytes missing)
{
    const size_t size = strlen(t->result->message);
    if (missing.size > 0 && t->p->env.level >= 2) {
        (void)snprintf(t->result->message + size, sizeof t->result->message - size,
                       "; there is no %.*s", BYTES_ARG(missing));
    }
}

/* ---- expressions of a test ---- */

typedef bool test_action(struct testing *t, struct machine *m, const struct step *s);

/* Runs an action with a machine that reads the state of the test; a fault fails the step. */
static bool with_machine(struct testing *t, const struct step *s, test_action *action)
{
    struct arena arena;
    arena_init(&arena, (size_t)RULES_APPLY_ARENA_MAX);
    struct machine *m = arena_new(&arena, 1, sizeof *m);
    bool *ok = arena_new(&arena, 1, sizeof *ok);
    machine_init(m, t->p, &t->state.store, &arena);
    m->in_test = true;
    m->now = (struct civil_time){t->now.seconds, t->now.nanos};
    m->frame = arena_new(&arena, (size_t)t->test->slot_count + 1, sizeof *m->frame);
    if (setjmp(m->stop) == 0) {
        *ok = action(t, m, s);
    } else {
        bool full = m->end == RULES_REJECTED && t->p->env.level >= 2; /* by `given`, and scanned */
        *ok = fail(t, s,
                   "cannot be computed: ", full ? m->why : bytes_text(rules_fault_name(m->fault)));
        add_missing(t, m->missing);
    }
    bool passed = *ok;
    *t->steps -= m->spent;
    arena_done(&arena);
    return passed;
}

static bool give(struct testing *t, struct machine *m, const struct step *s)
{
    struct value keys[RULES_KEYS_MAX];
    bool row = s->place.kind == PLACE_ROW;
    const struct field *fields = row ? s->place.ref.table->row->fields : s->place.ref.family->keys;
    struct buf *key = &m->key;
    for (uint32_t i = 0; i < s->place.key_count; i++) {
        keys[i] = eval(m, s->place.keys[i]);
    }
    struct value v = eval(m, s->value);
    buf_clear(key);
    buf_put_bytes(key, row ? s->place.ref.table->prefix : s->place.ref.family->prefix);
    for (uint32_t i = 0; i < s->place.key_count; i++) {
        canon_put_key(key, fields[i].type, keys[i]);
    }
    if (row) {
        const struct type *type = s->place.ref.table->row;
        struct value *values = arena_new(m->arena, type->field_count, sizeof *values);
        if (type->field_count > type->key_count) {
            memcpy(values + type->key_count, v.as.fields,
                   (type->field_count - type->key_count) * sizeof *values);
        }
        canon_put_row(&m->effects, type, values);
        memory_put(&t->state, buf_bytes(key), buf_bytes(&m->effects));
        return true;
    }
    int64_t quanta = (int64_t)v.as.number;
    bool fits = quanta != INT64_MIN && memory_add(&t->state, buf_bytes(key), quanta) &&
                memory_add(&t->state, s->place.ref.family->issuance, -quanta);
    return fits || fail(t, s, "this leaves 64 bits", bytes_text(""));
}

static bool holds(struct testing *t, struct machine *m, const struct step *s)
{
    struct conjunct c = {0};
    if (eval_conjuncts(m, s->value, &c)) {
        t->result->checks++;
        return true;
    }
    struct buf text;
    buf_init(&text, 4096);
    if (node_is_comparison(c.failed->kind)) {
        buf_put_text(&text, ": ");
        canon_put_value(&text, t->p->env.registry, c.failed->a->type, c.left);
        buf_put_text(&text, " and ");
        canon_put_value(&text, t->p->env.registry, c.failed->b->type, c.right);
    }
    (void)fail(t, s, "does not hold", buf_bytes(&text));
    buf_done(&text);
    return false;
}

static void note_emits(struct testing *t, const struct rules_out *out)
{
    for (size_t i = 0; i < out->emit_count; i++) {
        const struct rules_emit *e = &out->emits[i];
        buf_printf(&t->emitted, "\n%.*s ", BYTES_ARG(e->name));
        buf_put_bytes(&t->emitted, e->json);
    }
}

/* A record is a JSON object on one line, so no record begins with another. */
static bool was_emitted(struct testing *t, struct machine *m, const struct step *s)
{
    struct buf *wanted = &m->effects;
    buf_clear(wanted);
    buf_printf(wanted, "\n%.*s ", BYTES_ARG(s->name));
    if (s->value != NULL) {
        canon_put_value(wanted, t->p->env.registry, s->value->type, eval(m, s->value));
    }
    *t->steps -= (int64_t)t->emitted.size / EMITTED_BYTES_A_STEP;
    if (t->emitted.overflow) {
        return fail(t, s, "too many events were emitted to compare them", bytes_text(""));
    }
    const bool found = t->emitted.size > 0 &&
                       memmem(t->emitted.data, t->emitted.size, wanted->data, wanted->size) != NULL;
    if (found == (s->value != NULL)) {
        t->result->checks++;
        return true;
    }
    return t->emitted.size == 0
               ? fail(t, s, "nothing was emitted", bytes_text(""))
               : fail(t, s, "does not hold; emitted were:", buf_bytes(&t->emitted));
}

static bool asserted(struct testing *t, struct machine *m, const struct step *s)
{
    require(t->assertions != NULL);
    const char *why = t->assertions->check(t->assertions->ctx, m, s);
    t->result->checks += why == NULL;
    return why == NULL || fail(t, s, why, bytes_text(""));
}

static bool set_now(struct testing *t, struct machine *m, const struct step *s)
{
    struct civil_time now = eval(m, s->value).as.time;
    const bool goes_back =
        now.seconds < t->now.seconds || (now.seconds == t->now.seconds && now.nanos < t->now.nanos);
    if (goes_back && t->has_begun && !t->test->sets_clock) {
        return fail(t, s, "time cannot go back: this is before an earlier step", bytes_text(""));
    }
    t->now = (struct rules_time){now.seconds, now.nanos};
    return true;
}

/* ---- events ---- */

/* The end as a failed step shows it: "rejected by clause 5: not a whole month". */
static bool fail_end(struct testing *t, const struct step *s, const char *what,
                     const struct rules_out *out)
{
    char why[400];
    if (out->end == RULES_REJECTED) {
        (void)snprintf(why, sizeof why, "%s rejected by clause %.*s: %.*s", what,
                       BYTES_ARG(out->clause), (int)(out->why.size < 250 ? out->why.size : 250),
                       out->why.size > 0 ? (const char *)out->why.data : "");
    } else {
        (void)snprintf(why, sizeof why, "%s %s%s", what,
                       out->end == RULES_FAULT ? "a fault: " : "accepted",
                       rules_fault_name(out->fault));
    }
    (void)fail(t, s, why, bytes_text(""));
    add_missing(t, out->missing);
    return false;
}

/* Rejected by N or by N.x. */
static bool clause_matches(struct bytes wanted, struct bytes clause)
{
    return bytes_equal(wanted, clause) ||
           (bytes_has_prefix(clause, wanted) && clause.data[wanted.size] == '.');
}

static bool judge(struct testing *t, const struct step *s, const struct rules_out *out)
{
    if (out->end == RULES_ACCEPTED) {
        memory_apply(&t->state, out, t->results);
        note_emits(t, out);
    }
    if (s->rejected.size == 0) {
        return out->end == RULES_ACCEPTED || fail_end(t, s, "this was", out);
    }
    bool as_stated = out->end == RULES_REJECTED && clause_matches(s->rejected, out->clause);
    return as_stated || fail_end(t, s, "another end was stated; this was", out);
}

static bool happen(struct testing *t, struct machine *m, const struct step *s)
{
    const struct event *e = s->event;
    struct value *args = arena_new(m->arena, (size_t)e->arg_count + 1, sizeof *args);
    for (uint32_t i = 0; i < s->arg_count; i++) {
        args[s->arg_order[i]] = eval(m, s->args[i]);
    }
    if (s->value != NULL && t->test->sets_clock) {
        (void)set_now(t, m, s);
    }
    t->has_begun = true;
    input_encode(&m->trace, e->args, args, e->arg_count);
    if (m->trace.overflow) {
        return fail(t, s, "the arguments are too large", bytes_text(""));
    }
    struct rules_event ev = {
        .name = e->name,
        .signers = s->by,
        .signer_count = s->by_count,
        .now = t->now,
        .args = buf_bytes(&m->trace),
        .timers_waiting = t->state.waiting,
        .in_force_since = &t->test->first,
    };
    struct rules_out out;
    t->results++;
    rules_apply(t->p, &ev, &t->state.store, m->arena, &out);
    *t->steps -= out.spent;
    return (t->observer == NULL || t->observer(t->observer_ctx, &ev, &out)) && judge(t, s, &out);
}

static bool fire(struct testing *t, const struct step *s, const struct memory_timer *timer)
{
    struct rules_event ev = {
        .name = timer->event,
        .now = timer->at,
        .has_legal = true,
        .legal = timer->legal,
        .args = timer->args,
        .timer = true,
        .timers_waiting = t->state.waiting,
        .in_force_since = &t->test->first,
    };
    struct arena arena;
    struct rules_out out;
    arena_init(&arena, (size_t)RULES_APPLY_ARENA_MAX);
    t->results++;
    rules_apply(t->p, &ev, &t->state.store, &arena, &out);
    *t->steps -= out.spent + STEPS_OF_A_STEP;
    bool ok = out.end == RULES_ACCEPTED;
    if (ok) {
        memory_apply(&t->state, &out, t->results);
        note_emits(t, &out);
    } else {
        (void)fail_end(t, s, "a timer was", &out);
    }
    ok = (t->observer == NULL || t->observer(t->observer_ctx, &ev, &out)) && ok;
    arena_done(&arena);
    return ok;
}

/* Whether the tests may go on: a text that a node is given must not hold it up. */
static bool may_go_on(struct testing *t, const struct step *s)
{
    return *t->steps > 0 ||
           fail(t, s, "the tests of a contract may spend 100 million steps in all", bytes_text(""));
}

/* Moves to the step's time, and fires the timers that are due by then. */
static bool pass_time(struct testing *t, const struct step *s)
{
    if (!with_machine(t, s, set_now)) {
        return false;
    }
    t->has_begun = true;
    for (;;) {
        const struct memory_timer *timer = memory_fire(&t->state, t->now);
        if (timer == NULL) {
            return true;
        }
        if (!fire(t, s, timer) || !may_go_on(t, s)) {
            return false;
        }
    }
}

/* Whether a `when` waits for the time after its `at`. */
static bool waits_first(const struct testing *t, const struct step *s)
{
    return s->kind == STEP_WHEN && s->value != NULL && !t->test->sets_clock;
}

static bool run_step(struct testing *t, const struct step *s)
{
    *t->steps -= STEPS_OF_A_STEP;
    if (!may_go_on(t, s) || (waits_first(t, s) && !pass_time(t, s))) {
        return false;
    }
    if (s->kind == STEP_WHEN || s->kind == STEP_WAIT) {
        buf_clear(&t->emitted);
    }
    switch (s->kind) {
    case STEP_GIVEN:
        return with_machine(t, s, give);
    case STEP_THEN:
        return with_machine(t, s,
                            s->name.size > 0   ? was_emitted
                            : s->value != NULL ? holds
                                               : asserted);
    case STEP_WHEN:
        return with_machine(t, s, happen);
    case STEP_WAIT:
        break;
    }
    return pass_time(t, s);
}

void rules_test_run(const struct rules_program *program, size_t index, int64_t *steps,
                    struct rules_test_result *ret)
{
    test_run_with(program, index, NULL, steps, ret);
}

void test_run_with(const struct rules_program *program, size_t index,
                   const struct test_assertions *assertions, int64_t *steps,
                   struct rules_test_result *ret)
{
    require(program != NULL);
    require(index < program->test_count);
    require(steps != NULL);
    require(ret != NULL);
    const struct test *test = program->tests[index];
    *ret = (struct rules_test_result){.name = test->name, .passed = true};
    struct testing t = {
        .p = program, .test = test, .assertions = assertions, .steps = steps, .result = ret};
    t.now.seconds = (int64_t)test->first * 86400 + 43200; /* noon UTC */
    memory_init(&t.state);
    buf_init(&t.emitted, EMITTED_BYTES_MAX);
    for (size_t i = 0; i < test->count && ret->passed; i++) {
        ret->passed = run_step(&t, test->steps[i]);
    }
    buf_done(&t.emitted);
    memory_done(&t.state);
}

void test_replay(const struct rules_program *program, size_t index, test_observer *observer,
                 void *ctx)
{
    require(index < program->test_count);
    int64_t steps = RULES_TESTS_STEPS_MAX;
    struct rules_test_result result = {.passed = true};
    struct testing t = {.p = program,
                        .test = program->tests[index],
                        .observer = observer,
                        .observer_ctx = ctx,
                        .steps = &steps,
                        .result = &result};
    t.now.seconds = (int64_t)t.test->first * 86400 + 43200; /* noon UTC */
    memory_init(&t.state);
    buf_init(&t.emitted, EMITTED_BYTES_MAX);
    for (size_t i = 0; i < t.test->count && result.passed; i++) {
        const struct step *s = t.test->steps[i];
        if (s->rejected.size > 0 && waits_first(&t, s)) {
            result.passed = pass_time(&t, s);
        } else if (s->rejected.size > 0) {
            result.passed = s->value == NULL || with_machine(&t, s, set_now);
        } else if (s->kind != STEP_THEN) {
            result.passed = run_step(&t, s);
        }
    }
    buf_done(&t.emitted);
    memory_done(&t.state);
}
