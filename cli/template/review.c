#include "cli/template/review.h"

#include <stdckdint.h>

#include "base/scoped.h"
#include "cli/template/provenance.h"
#include "rules/model/compile.h"
#include "rules/model/program.h"
#include "rules/tools/test_run.h"

enum { EXAMPLE_EVENTS_MAX = 10, EXAMPLE_ACCOUNTS_MAX = 24 }; /* about one screen */

/* The date and the zone are the sample's, and so is a term that the template marks. */
static bool is_worth_checking(const struct template_setting *preset)
{
    return preset->kind == SETTING_EFFECTIVE || preset->kind == SETTING_ZONE ||
           (preset->kind == SETTING_TERM && preset->needs_review);
}

void template_notes(const struct contract_template *t, const struct template_build *built,
                    struct buf *out)
{
    for (size_t i = 0; i < t->defaults.count; i++) {
        const struct template_setting *d = &t->defaults.list[i];
        if (is_worth_checking(d) &&
            template_settings_find(&built->output.settings, d->kind, d->name) == NULL) {
            buf_printf(out, "%s keeps the template's value: %s\n", setting_key(d, t->arena),
                       setting_display(d, t->arena));
        }
    }
    if (built->output.merged_signers[0] != '\0') {
        buf_printf(out, "one party signs in two roles, without a second person, for: %s\n",
                   built->output.merged_signers);
    }
}

/* ---- the worked example ---- */

struct replay {
    const struct rules_program *program;
    struct arena *arena;
    template_example_step *on_step;
    void *ctx;
    struct bytes last_name, last_args; /* of the event that was shown last */
    size_t event_count;
};

struct example {
    const struct contract_template *contract;
    struct buf *out;
    const char *fault;
    size_t account_count;
    struct {
        struct bytes key;
        int64_t change;
        bool overflow;
    } accounts[EXAMPLE_ACCOUNTS_MAX];
};

static void add_change(struct example *x, struct bytes account, int64_t quanta)
{
    size_t i = 0;
    while (i < x->account_count && !bytes_equal(x->accounts[i].key, account)) {
        i++;
    }
    if (i == EXAMPLE_ACCOUNTS_MAX) {
        return;
    }
    if (i == x->account_count) {
        x->accounts[x->account_count++].key = arena_copy(x->contract->arena, account);
    }
    x->accounts[i].overflow |= ckd_add(&x->accounts[i].change, x->accounts[i].change, quanta);
}

/* One example serves all settings, so it may have steps that these do not need. And a step that is
 * repeated until its work is done is shown once. */
static bool is_left_out(const struct replay *x, const struct rules_event *event,
                        const struct rules_out *result)
{
    const bool is_idle = result->row_count + result->emit_count + result->schedule_count == 0;
    const bool repeats =
        bytes_equal(event->name, x->last_name) && bytes_equal(event->args, x->last_args);
    return result->end == RULES_ACCEPTED && result->posting_count == 0 && (is_idle || repeats);
}

static bool on_event(void *to, const struct rules_event *event, const struct rules_out *result)
{
    struct replay *x = to;
    if (is_left_out(x, event, result)) {
        return true;
    }
    x->last_name = arena_copy(x->arena, event->name);
    x->last_args = arena_copy(x->arena, event->args);
    x->on_step(x->ctx, x->program, event, result);
    return result->end == RULES_ACCEPTED && ++x->event_count < EXAMPLE_EVENTS_MAX;
}

/* The example is the first test: in the template itself, or else in its example file. */
static const struct rules_program *example_program(const struct contract_template *contract)
{
    return contract->example != NULL ? contract->example : contract->program;
}

static void replay(const struct contract_template *contract, template_example_step *on_step,
                   void *ctx)
{
    struct replay x = {
        .program = contract->program, .arena = contract->arena, .on_step = on_step, .ctx = ctx};
    test_replay(example_program(contract), 0, on_event, &x);
}

static void print_step(void *to, const struct rules_program *program,
                       const struct rules_event *event, const struct rules_out *result)
{
    struct example *x = to;
    buf_printf(x->out, "  %.*s%s ", BYTES_ARG(event->name), event->timer ? " (timer)" : "");
    (void)rules_args_to_json(program, event->name, event->args, x->out);
    if (result->end == RULES_FAULT) {
        x->fault = arena_printf(x->contract->arena,
                                "the worked example faults with these settings: %s in event %.*s",
                                rules_fault_name(result->fault), BYTES_ARG(event->name));
    }
    if (result->end != RULES_ACCEPTED) {
        buf_printf(x->out, ": not accepted with these settings: %s%s\n",
                   arena_text(x->contract->arena, result->why), rules_fault_name(result->fault));
        return;
    }
    buf_put_u8(x->out, '\n');
    for (size_t i = 0; i < result->posting_count; i++) {
        add_change(x, result->postings[i].debit, -result->postings[i].quanta);
        add_change(x, result->postings[i].credit, result->postings[i].quanta);
    }
}

static const char *run_example(const struct contract_template *contract, struct buf *out)
{
    const struct rules_program *p = contract->program;
    struct example x = {.contract = contract, .out = out};
    buf_put_text(out, "Example with your values:\n");
    replay(contract, print_step, &x);
    buf_put_text(out, x.account_count > 0 ? "These events change the balances by:\n" : "");
    for (size_t i = 0; i < x.account_count; i++) {
        struct buf name;
        size_t family = 0;
        buf_init_in(&name, contract->arena, SETTINGS_BYTES_MAX);
        if (!x.accounts[i].overflow &&
            !failed(rules_account_print(p, x.accounts[i].key, &name, &family))) {
            buf_printf(out, "  %-36.*s ", BYTES_ARG(buf_bytes(&name)));
            rules_amount_print(rules_program_family(p, family)->measure, x.accounts[i].change, out);
            buf_put_u8(out, '\n');
        }
    }
    return x.fault;
}

static bool has_example(const struct contract_template *t)
{
    return t->program->test_count > 0 || t->source.example.size > 0;
}

/* A test has fixed times, so it keeps the template's zone and dates. Each term gets the value that
 * it has on the user's effective date. The caller closes *ret either way. */
static err open_example(const struct contract_template *t, const struct template_settings *given,
                        const struct rules_program *rendered, struct contract_template *ret,
                        struct errtext *reterr)
{
    struct template_settings settings = {.count = 0};
    struct template_source source;
    for (size_t i = 0; i < given->count; i++) {
        struct template_setting s = given->list[i];
        while (s.count > 1 && s.values[1].from <= rendered->facts.effective) {
            s.values++;
            s.count--;
        }
        if (s.kind != SETTING_ZONE && s.kind != SETTING_EFFECTIVE) {
            settings.list[settings.count++] =
                setting_of(s.kind, s.name, s.values[0].text, t->arena);
        }
    }
    TRY(template_render_with_tests(t, &settings, &source, reterr));
    return template_open_example(&source, &rendered->env, t->arena, ret, reterr);
}

const char *template_example(const struct contract_template *t, const struct template_build *built,
                             struct buf *out)
{
    struct contract_template contract = {0};
    struct errtext why;
    const char *fault = NULL;
    if (!has_example(t)) {
        return NULL;
    }
    if (failed(
            open_example(t, &built->output.settings, built->compiled.program, &contract, &why))) {
        buf_printf(out, "The template's example does not fit these settings: %s\n", why.text);
    } else if (example_program(&contract)->test_count > 0) {
        fault = run_example(&contract, out);
    }
    template_close(&contract);
    return fault;
}

/* Opens the example of a delivered file, which has the sample's settings. */
static err open_own_example(const struct template_source *delivered, const struct rules_env *env,
                            struct arena *a, struct contract_template *ret)
{
    const struct template_source source = {
        .name = delivered->name, .text = delivered->text, .example = delivered->example};
    return template_open_example(&source, env, a, ret, NULL);
}

void template_example_of(const struct rules_program *program, template_example_step *on_step,
                         void *ctx)
{
    SCOPED(arena) a = arena_empty(TEMPLATE_ARENA_MAX);
    struct provenance origin;
    struct contract_template from = {0};
    struct contract_template contract = {0};
    bool is_open = false;
    template_provenance(program->facts.text, &a, &origin);
    const struct template_source *delivered =
        template_by_hash(template_hash(program->facts.text, &a));
    struct rules_env env = program->env;
    env.level = RULES_LEVEL_LAST; /* the template may need a later one than this rendering */
    if (delivered != NULL) {
        is_open = !failed(open_own_example(delivered, &env, &a, &contract));
    } else if (origin.status == PROVENANCE_VERIFIED) {
        is_open =
            !failed(template_open(template_by_hash(origin.template_hash), &env, &a, &from, NULL)) &&
            has_example(&from) &&
            !failed(open_example(&from, &origin.rendered.settings, program, &contract, NULL));
    }
    if (is_open && example_program(&contract)->test_count > 0) {
        replay(&contract, on_step, ctx);
    }
    template_close(&contract);
    template_close(&from);
}
