/* What no test in a text depends on: one change at a time. */
#include "rules/tools/mutate.h"

#include <stdlib.h>
#include <string.h>

#include "base/limits.h"
#include "base/mem.h"
#include "base/require.h"
#include "rules/host/mutant.h"
#include "rules/model/compile.h"
#include "rules/model/program.h"
#include "rules/model/span.h"
#include "rules/tools/reach.h"
#include "rules/tools/test_file.h"

/* Tests that are compiled together: the contract's own, or those of a file. */
struct suite {
    struct bytes file;
    struct rules_program *unchanged; /* the compiled file; NULL for the contract's own tests */
    bool *reached;                   /* by token: whether its tests can execute it */
    bool meets_change;               /* they can execute a changed token of the present mutant */
};

/* A token may begin a part of a require, and be swapped itself. A rounding mode has more changes,
 * but the other tokens of its call leave room for them. */
enum { SITES_PER_TOKEN = 2 };

/* A possible change. */
struct site {
    struct rules_mutant mutant;
    struct rules_origin origin;
    size_t token; /* the first that changes */
    bool is_tried;
};

/* One walk over the tokens. */
struct mutation {
    struct suite *suites; /* the one that killed last is first: it often kills the next too */
    size_t suite_count;
    const struct rules_program *p;
    void *to;
    void (*on_mutant)(void *to, const struct rules_mutant *m);
    struct rules_origin (*origin_of)(void *to, uint32_t line, uint32_t column);
    bool (*is_wanted)(void *to, const struct rules_mutant *m);
    bool tries_every_mode;
    struct site *sites;
    size_t site_count;
    struct rules_mutation *totals;
    struct buf text; /* the changed contract */
    struct bytes clause;
    struct bytes commented;
};

const char *rules_change_name(enum rules_change change)
{
    static const char *const names[] = {"rounding", "comparison", "sign", "require"};
    require((size_t)change < sizeof names / sizeof names[0]);
    return names[change];
}

uint32_t rules_mutation_percent(const struct rules_mutation *m)
{
    uint32_t all = m->killed + m->survived;
    return all == 0 ? 100 : (uint32_t)((uint64_t)m->killed * 100 / all);
}

/* ---- one change ---- */

/* A test's name is taken from the unchanged program, which outlives the changed one. */
static enum rules_fate run_tests(const struct rules_program *changed,
                                 const struct rules_program *unchanged, struct bytes *ret_test)
{
    int64_t steps = RULES_TESTS_STEPS_MAX;
    for (size_t i = 0; i < changed->test_count; i++) {
        struct rules_test_result r;
        rules_test_run(changed, i, &steps, &r);
        if (!r.passed) {
            *ret_test = unchanged->tests[i]->name;
            return RULES_KILLED;
        }
    }
    return RULES_SURVIVED;
}

static enum rules_fate run_suite(const struct mutation *x, const struct rules_program *changed,
                                 const struct suite *suite, struct bytes *ret_test)
{
    if (suite->unchanged == NULL) {
        return run_tests(changed, x->p, ret_test);
    }
    struct rules_program *tests = NULL;
    struct rules_diag diag;
    if (failed(rules_test_file_compile(changed, suite->file, &tests, &diag))) {
        return RULES_GUARDED;
    }
    const enum rules_fate fate = run_tests(tests, suite->unchanged, ret_test);
    rules_program_free(tests);
    return fate;
}

/* Runs the tests of a changed text. A suite is left out if it cannot execute the change. */
static enum rules_fate judge(struct mutation *x, struct bytes *ret_test)
{
    struct rules_program *changed = NULL;
    struct rules_diag diag;
    if (failed(rules_compile_mutant(&x->p->env, buf_bytes(&x->text), &changed, &diag))) {
        return RULES_GUARDED;
    }
    enum rules_fate fate = RULES_SURVIVED;
    for (size_t i = 0; i < x->suite_count && fate == RULES_SURVIVED; i++) {
        const struct suite suite = x->suites[i];
        if (!suite.meets_change) {
            continue;
        }
        fate = run_suite(x, changed, &suite, ret_test);
        if (fate == RULES_KILLED) {
            memmove(x->suites + 1, x->suites, i * sizeof suite);
            x->suites[0] = suite;
        }
    }
    rules_program_free(changed);
    return fate;
}

/* Whether the line with that offset begins with a comment. */
static bool is_commented(struct bytes text, size_t offset)
{
    size_t at = offset;
    while (at > 0 && text.data[at - 1] != '\n') {
        at--;
    }
    while (at < offset && text.data[at] == ' ') {
        at++;
    }
    return bytes_has_prefix(bytes_of(text.data + at, text.size - at), bytes_text("//"));
}

/* Notes that the tokens first to last could be `now`. */
static void change(struct mutation *x, enum rules_change what, size_t first, size_t last,
                   const char *now)
{
    const struct token *a = &x->p->tokens[first];
    const struct token *b = &x->p->tokens[last];
    require(x->site_count < SITES_PER_TOKEN * x->p->token_count);
    x->sites[x->site_count++] = (struct site){
        .mutant = {.change = what,
                   .line = a->line,
                   .column = a->column,
                   .clause = x->clause,
                   .was = bytes_of(x->p->facts.text.data + a->offset,
                                   (size_t)b->offset + b->size - a->offset),
                   .now = bytes_text(now)},
        .origin = x->origin_of == NULL ? (struct rules_origin){.line = a->line, .column = a->column}
                                       : x->origin_of(x->to, a->line, a->column),
        .token = first};
}

static bool is_copy(const struct site *a, const struct site *b)
{
    return a->origin.file == b->origin.file && a->origin.line == b->origin.line &&
           a->origin.column == b->origin.column && a->mutant.change == b->mutant.change &&
           bytes_equal(a->mutant.now, b->mutant.now);
}

/* Changes the site and its later copies. Line feeds are kept so that lines keep their numbers. */
static void write_mutant(struct mutation *x, struct site *first)
{
    const struct bytes text = x->p->facts.text;
    size_t done = 0;
    buf_clear(&x->text);
    for (size_t i = 0; i < x->suite_count; i++) {
        x->suites[i].meets_change = false;
    }
    for (struct site *s = first; s < x->sites + x->site_count; s++) {
        const size_t start = (size_t)(s->mutant.was.data - text.data);
        if (start < done || !is_copy(first, s)) {
            continue;
        }
        buf_put(&x->text, text.data + done, start - done);
        buf_put_bytes(&x->text, s->mutant.now);
        for (done = start; done < start + s->mutant.was.size; done++) {
            if (text.data[done] == '\n') {
                buf_put_u8(&x->text, '\n');
            }
        }
        for (size_t i = 0; i < x->suite_count; i++) {
            x->suites[i].meets_change |= x->suites[i].reached[s->token];
        }
        s->is_tried = true;
    }
    buf_put(&x->text, text.data + done, text.size - done);
}

/* Leaves only what the author wrote for the commented lines alone. */
static void skip_other_sites(struct mutation *x)
{
    for (struct site *s = x->sites; s < x->sites + x->site_count; s++) {
        const size_t offset = (size_t)(s->mutant.was.data - x->p->facts.text.data);
        if (!s->origin.is_generated && is_commented(x->commented, offset)) {
            continue;
        }
        for (struct site *copy = x->sites; copy < x->sites + x->site_count; copy++) {
            copy->is_tried = copy->is_tried || is_copy(s, copy);
        }
    }
}

static void try_sites(struct mutation *x)
{
    for (struct site *s = x->sites; s < x->sites + x->site_count; s++) {
        struct rules_mutant *m = &s->mutant;
        if (s->is_tried || (x->is_wanted != NULL && !x->is_wanted(x->to, m))) {
            continue;
        }
        write_mutant(x, s);
        m->fate = judge(x, &m->test);
        x->totals->killed += m->fate == RULES_KILLED;
        x->totals->survived += m->fate == RULES_SURVIVED;
        x->totals->guarded += m->fate == RULES_GUARDED;
        x->on_mutant(x->to, m);
    }
}

/* ---- single tokens ---- */

struct swap {
    const char *was, *now;
};

/* The least change that a test at the edge would notice. */
static const char *swapped(const struct token *t, const struct swap *swaps, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (token_is(t, swaps[i].was)) {
            return swaps[i].now;
        }
    }
    return NULL;
}

static void change_to_every_mode(struct mutation *x, size_t i)
{
    static const char *const modes[] = {"half_up", "half_even", "down", "up", "floor", "ceiling"};
    for (size_t k = 0; k < sizeof modes / sizeof modes[0]; k++) {
        if (!token_is(&x->p->tokens[i], modes[k])) {
            change(x, RULES_CHANGE_MODE, i, i, modes[k]);
        }
    }
}

static void change_token(struct mutation *x, size_t i)
{
    static const struct swap modes[] = {{"half_up", "down"},  {"half_even", "down"},
                                        {"down", "up"},       {"up", "down"},
                                        {"floor", "ceiling"}, {"ceiling", "floor"}};
    static const struct swap comparisons[] = {{"==", "!="}, {"!=", "=="}, {"<", "<="},
                                              {"<=", "<"},  {">", ">="},  {">=", ">"}};
    static const struct swap signs[] = {{"+", "-"}, {"-", "+"}};
    const struct token *t = &x->p->tokens[i];
    if (t->role == ROLE_MODE && x->tries_every_mode) {
        change_to_every_mode(x, i);
    } else if (t->role == ROLE_MODE) {
        change(x, RULES_CHANGE_MODE, i, i, swapped(t, modes, sizeof modes / sizeof modes[0]));
    } else if (t->role == ROLE_SIGN && token_is(t, "-")) {
        change(x, RULES_CHANGE_SIGN, i, i, " ");
    } else if (t->role == ROLE_PLAIN && t->kind == TOKEN_OPERATOR) {
        const char *now = swapped(t, comparisons, sizeof comparisons / sizeof comparisons[0]);
        if (now != NULL) {
            change(x, RULES_CHANGE_COMPARISON, i, i, now);
        }
        now = swapped(t, signs, sizeof signs / sizeof signs[0]);
        if (now != NULL) {
            change(x, RULES_CHANGE_SIGN, i, i, now);
        }
    }
}

/* ---- requires ---- */

/* Each conjunct of the condition behind 'require' (token i) in turn becomes true. */
static void change_require(struct mutation *x, size_t i)
{
    struct span condition = span_condition(x->p, i);
    struct span part;
    for (uint32_t n = 0; span_conjunct(x->p, condition, n, &part); n++) {
        change(x, RULES_CHANGE_REQUIRE, part.first, part.last - 1, "true");
    }
}

/* ---- the walk ---- */

static err add_suite(struct mutation *x, struct suite suite, struct errtext *reterr)
{
    const struct rules_program *p = suite.unchanged != NULL ? suite.unchanged : x->p;
    suite.reached = reach_of_tests(p);
    x->suites[x->suite_count++] = suite;
    int64_t steps = RULES_TESTS_STEPS_MAX;
    for (size_t i = 0; i < p->test_count; i++) {
        struct rules_test_result r;
        rules_test_run(p, i, &steps, &r);
        if (!r.passed) {
            return err_fail(reterr, ERR_INVALID, "test \"%.*s\" fails at line %u: %s",
                            BYTES_ARG(r.name), r.line, r.message);
        }
    }
    return err_ok();
}

static err add_suites(struct mutation *x, const struct rules_mutation_input *input,
                      struct errtext *reterr)
{
    TRY(add_suite(x, (struct suite){.unchanged = NULL}, reterr));
    for (size_t i = 0; i < input->test_file_count; i++) {
        struct suite suite = {.file = input->test_files[i]};
        struct rules_diag diag;
        if (failed(rules_test_file_compile(x->p, suite.file, &suite.unchanged, &diag))) {
            return err_fail(reterr, ERR_INVALID, "line %u of a test file: %s", diag.line,
                            diag.message);
        }
        TRY(add_suite(x, suite, reterr));
    }
    return err_ok();
}

/* Before an event and before the first clause there is none; a block's end is not seen, which is
 * right for all but statements behind a nested block with clauses of its own. */
static void note_clause(struct mutation *x, size_t i)
{
    const struct token *t = &x->p->tokens[i];
    size_t end = i + 1;
    if (token_is(t, "on") || token_is(t, "test") || t->role == ROLE_OPENS) {
        x->clause = bytes_text("");
    }
    if (!token_is(t, "clause") || (i > 0 && token_is(t - 1, ".")) ||
        (t[1].kind != TOKEN_INT && t[1].kind != TOKEN_DECIMAL)) {
        return;
    }
    while (x->p->tokens[end].kind != TOKEN_STRING && x->p->tokens[end].kind != TOKEN_END) {
        end++;
    }
    const struct token *last = &x->p->tokens[end - 1];
    x->clause = bytes_of(x->p->facts.text.data + t[1].offset,
                         (size_t)last->offset + last->size - t[1].offset);
}

err rules_mutate(const struct rules_mutation_input *input, void *to,
                 void (*on_mutant)(void *to, const struct rules_mutant *m),
                 struct rules_mutation *ret, struct errtext *reterr)
{
    const struct rules_program *program = input->program;
    require(program != NULL);
    require(on_mutant != NULL);
    struct mutation x = {.p = program, .to = to, .on_mutant = on_mutant, .totals = ret};
    *ret = (struct rules_mutation){0};
    require(input->commented.size == 0 || input->commented.size == program->facts.text.size);
    x.origin_of = input->origin_of;
    x.commented = input->commented;
    x.is_wanted = input->is_wanted;
    x.tries_every_mode = input->tries_every_mode;
    x.sites = mem_new(SITES_PER_TOKEN * program->token_count, sizeof *x.sites);
    x.suites = mem_new(input->test_file_count + 1, sizeof *x.suites);
    buf_init(&x.text, MUTANT_BYTES_MAX);
    const err e = add_suites(&x, input, reterr);
    for (size_t i = 0; !failed(e) && i < program->token_count; i++) {
        const struct token *t = &program->tokens[i];
        note_clause(&x, i);
        if (t->kind == TOKEN_END || (t->silent && t->kind != TOKEN_STRING)) {
            continue; /* a test */
        }
        if (token_is(t, "require") && (i == 0 || !token_is(t - 1, ".")) && !token_is(t + 1, ":") &&
            !token_is(t + 1, "?")) {
            change_require(&x, i);
        }
        change_token(&x, i);
    }
    if (x.commented.size > 0) {
        skip_other_sites(&x);
    }
    try_sites(&x);
    free(x.sites);
    for (size_t i = 0; i < x.suite_count; i++) {
        rules_program_free(x.suites[i].unchanged);
        free(x.suites[i].reached);
    }
    free(x.suites);
    buf_done(&x.text);
    return e;
}
