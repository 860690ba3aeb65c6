/* Each condition is appended to the rendered contract as a test that reads its terms at `now`, so
 * the contract compiler checks its types and units, and the test runner evaluates it. */
#include "cli/template/conditions.h"

#include "base/limits.h"
#include "base/require.h"
#include "cli/template/tokens.h"
#include "rules/model/compile.h"
#include "rules/model/program.h"

enum { CONDITION_TERMS_MAX = 8, CONDITION_BYTES_MAX = 4096 }; /* one readable line, expanded */

struct condition {
    const char *text, *code;
    const char *terms[CONDITION_TERMS_MAX];
    size_t term_count;
};

struct checker {
    const struct contract_template *from;
    const struct template_output *rendered;
    struct source_tokens tokens;
    struct source_tokens current; /* of the current delivered template; otherwise empty */
    struct condition list[SETTINGS_COUNT_MAX];
    size_t count;
};

/* False if there is no room. */
static bool add_term(struct condition *c, const char *name)
{
    for (size_t i = 0; i < c->term_count; i++) {
        if (strcmp(c->terms[i], name) == 0) {
            return true;
        }
    }
    if (c->term_count == CONDITION_TERMS_MAX) {
        return false;
    }
    c->terms[c->term_count++] = name;
    return true;
}

/* Whether the token is a term of the current delivered template that this version lacks. */
static bool is_later_term(const struct checker *k, const struct token *at)
{
    if (at->kind != TOKEN_NAME) {
        return false;
    }
    for (size_t i = 0; i < k->current.count; i = tokens_skip(&k->current, i)) {
        const struct token *keyword = &k->current.at[i];
        if ((token_is(keyword, "term") || token_is(keyword, "parameter")) &&
            bytes_equal(keyword[1].text, at->text)) {
            return true;
        }
    }
    return false;
}

/* Reads the tokens [first, end) of one line. */
static err add_condition(struct checker *k, const struct token *first, const struct token *end,
                         struct errtext *reterr)
{
    struct arena *a = k->from->arena;
    struct condition c = {.term_count = 0};
    struct buf text;
    struct buf code;
    bool fits = k->count < SETTINGS_COUNT_MAX;
    buf_init_in(&text, a, CONDITION_BYTES_MAX);
    buf_init_in(&code, a, CONDITION_BYTES_MAX);
    for (const struct token *at = first; at < end; at++) {
        const char *word = arena_text(a, bytes_of(k->tokens.text.data + at->offset, at->size));
        const char *unit = template_settings_text(&k->rendered->settings, SETTING_MEASURE, word);
        const char *gap = at > first && at->offset > at[-1].offset + at[-1].size ? " " : "";
        buf_printf(&text, "%s%s", gap, unit != NULL ? unit : word);
        buf_printf(&code, "%s%s", gap, unit != NULL ? unit : word);
        if (template_settings_find(&k->from->defaults, SETTING_TERM, word) != NULL) {
            buf_put_text(&code, "[day(now, \"UTC\")]");
            fits = fits && add_term(&c, word);
        } else if (is_later_term(k, at)) {
            return err_ok();
        }
    }
    if (!fits || code.overflow) {
        return err_fail(reterr, ERR_LIMIT,
                        "line %u: the limits are %d conditions, each of %d terms and %d bytes",
                        first->line, SETTINGS_COUNT_MAX, CONDITION_TERMS_MAX, CONDITION_BYTES_MAX);
    }
    if (c.term_count == 0) {
        return err_fail(reterr, ERR_INVALID, "line %u: names no term of the template", first->line);
    }
    c.text = arena_text(a, buf_bytes(&text));
    c.code = arena_text(a, buf_bytes(&code));
    k->list[k->count++] = c;
    return err_ok();
}

static err compile_conditions(struct checker *k, struct contract_template *ret,
                              struct errtext *reterr)
{
    struct arena *a = k->from->arena;
    struct buf text;
    TRY(tokens_read(k->from->source.conditions, a, &k->tokens, reterr));
    const struct template_source *current = template_by_name(k->from->source.name);
    if (k->from->source.delivered && current != NULL) {
        TRY(tokens_read(current->text, a, &k->current, reterr));
    }
    const struct token *at = k->tokens.at;
    for (size_t first = 0, end = 0; first < k->tokens.count; first = end) {
        while (end < k->tokens.count && at[end].line == at[first].line) {
            end++;
        }
        TRY(add_condition(k, at + first, at + end, reterr));
    }
    buf_init_in(&text, a, CONTRACT_BYTES_MAX);
    buf_put_bytes(&text, k->rendered->source.text);
    for (size_t i = 0; i < k->count; i++) {
        buf_printf(&text, "\ntest \"%zu\" { then (\n%s)}", i, k->list[i].code);
    }
    if (text.overflow) {
        return err_fail(reterr, ERR_LIMIT, "with the contract they exceed %d bytes",
                        CONTRACT_BYTES_MAX);
    }
    const struct template_source source = {.name = k->from->source.name, .text = buf_bytes(&text)};
    TRY(template_open(&source, &k->from->program->env, a, ret, reterr));
    return ret->program->test_count == k->count
               ? err_ok()
               : err_fail(reterr, ERR_INVALID, "each line must be one expression");
}

static const struct template_setting *term_of(const struct checker *k, const char *name)
{
    const struct template_setting *s =
        template_settings_find(&k->rendered->settings, SETTING_TERM, name);
    if (s == NULL) {
        s = template_settings_find(&k->from->defaults, SETTING_TERM, name);
    }
    require(s != NULL);
    return s;
}

/* The next day on which a term of the condition changes, or INT32_MAX. */
static int32_t next_change(const struct checker *k, const struct condition *c, int32_t day)
{
    int32_t next = INT32_MAX;
    for (size_t i = 0; i < c->term_count; i++) {
        const struct template_setting *s = term_of(k, c->terms[i]);
        for (const struct setting_value *v = s->values; v < s->values + s->count; v++) {
            if (v->from > day && v->from < next) {
                next = v->from;
            }
        }
    }
    return next;
}

static const char *value_on(const struct template_setting *s, int32_t day, struct arena *a)
{
    size_t i = 0;
    while (i + 1 < s->count && s->values[i + 1].from <= day) {
        i++;
    }
    return setting_dated(s->values[i].text, s->values[i].from, a);
}

static struct violation *describe(const struct checker *k, const struct condition *c, int32_t day)
{
    struct arena *a = k->from->arena;
    const struct template_setting *subject = term_of(k, c->terms[0]);
    struct violation *v = arena_new(a, 1, sizeof *v);
    *v = (struct violation){setting_key(subject, a), value_on(subject, day, a), c->text, NULL};
    for (size_t i = 1; i < c->term_count; i++) {
        v->condition = arena_printf(a, "%s (%s: %s)", v->condition, c->terms[i],
                                    value_on(term_of(k, c->terms[i]), day, a));
    }
    return v;
}

/* NULL if condition `index` always holds. One that faults does not hold. */
static struct violation *first_violation(const struct checker *k, const struct rules_program *p,
                                         size_t index, int64_t *steps)
{
    const struct condition *c = &k->list[index];
    int32_t day = p->facts.effective;
    for (size_t i = 0; i < c->term_count; i++) { /* a term may begin later */
        const int32_t first = term_of(k, c->terms[i])->values[0].from;
        if (first > day) {
            day = first;
        }
    }
    for (; day != INT32_MAX; day = next_change(k, c, day)) {
        struct rules_test_result result;
        p->tests[index]->first = day; /* the runner starts `now` at noon UTC of this day */
        rules_test_run(p, index, steps, &result);
        if (!result.passed) {
            return describe(k, c, day);
        }
    }
    return NULL;
}

err template_violations(const struct contract_template *t, const struct template_output *rendered,
                        struct violation **ret, struct errtext *reterr)
{
    struct checker k = {.from = t, .rendered = rendered};
    struct contract_template compiled = {0};
    int64_t steps = RULES_TESTS_STEPS_MAX;
    *ret = NULL;
    if (t->source.conditions.size == 0) {
        return err_ok();
    }
    const err e = compile_conditions(&k, &compiled, reterr);
    for (size_t i = 0; !failed(e) && i < k.count; i++) {
        *ret = first_violation(&k, compiled.program, i, &steps);
        if (*ret != NULL) {
            ret = &(*ret)->next;
        }
    }
    template_close(&compiled);
    return failed(e) ? err_wrapf(reterr, e, "%s.conditions", t->source.name) : e;
}

const char *violation_text(const struct violation *v, struct arena *a)
{
    return arena_printf(a, "%s: %s violates the template's condition: %s", v->key, v->value,
                        v->condition);
}
