#include "cli/template/review.h"

#include "rules/model/compile.h"
#include "rules/model/program.h"
#include "rules/tools/test_file.h"
#include "rules/tools/test_run.h"

enum { EXAMPLE_EVENTS_MAX = 10, EXAMPLE_ACCOUNTS_MAX = 24 }; /* about one screen */

void template_warnings(const struct contract_template *t, const struct template_build *built,
                       struct buf *out)
{
    for (size_t i = 0; i < t->defaults.count; i++) {
        const struct template_setting *d = &t->defaults.list[i];
        const struct template_setting *s =
            template_settings_find(&built->output.settings, d->kind, d->name);
        if (s == NULL && (d->stand_in != NULL || d->is_optional)) {
            continue;
        }
        const bool names = d->kind == SETTING_NAME || d->kind == SETTING_PARTY;
        const bool kept = s == NULL || setting_equal(s, d);
        if ((kept && (names || d->needs_review)) ||
            (s == NULL && d->kind != SETTING_TERM && d->kind != SETTING_MEASURE &&
             d->kind != SETTING_EXACT_READS)) {
            buf_printf(out, "%s has the sample's value: %s%s\n", setting_key(d, t->arena),
                       setting_display(d, t->arena), d->needs_review ? " (check before use)" : "");
        }
    }
    if (built->output.merged_signers[0] != '\0') {
        buf_printf(out, "one party signs in two roles, without a second person, for: %s\n",
                   built->output.merged_signers);
    }
    for (const char *line = built->compiled.missing_measures; *line != '\0';) {
        const size_t size = strcspn(line, "\n");
        buf_printf(
            out,
            "the ledger needs a new measure: concordat proposal new action measure_add --arg "
            "'line=%.*s'\n",
            (int)size, line);
        line += size + 1;
    }
    for (const struct violation *v = built->violations; v != NULL; v = v->next) {
        buf_printf(out, "%s\n", violation_text(v, t->arena));
    }
}

struct example {
    const struct contract_template *contract;
    struct buf *out;
    const char *fault;
    struct bytes last_name, last_args; /* of the event that was shown last */
    size_t event_count, account_count;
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
    x->accounts[i].overflow |=
        __builtin_add_overflow(x->accounts[i].change, quanta, &x->accounts[i].change);
}

/* One example serves all settings, so it may have steps that these do not need. And a step that is
 * repeated until its work is done is shown once. */
static bool is_left_out(const struct example *x, const struct rules_event *event,
                        const struct rules_out *result)
{
    const bool is_idle = result->row_count + result->emit_count + result->schedule_count == 0;
    const bool repeats =
        bytes_equal(event->name, x->last_name) && bytes_equal(event->args, x->last_args);
    return result->end == RULES_ACCEPTED && result->posting_count == 0 && (is_idle || repeats);
}

static bool on_event(void *to, const struct rules_event *event, const struct rules_out *result)
{
    struct example *x = to;
    if (is_left_out(x, event, result)) {
        return true;
    }
    x->last_name = arena_copy(x->contract->arena, event->name);
    x->last_args = arena_copy(x->contract->arena, event->args);
    buf_printf(x->out, "  %.*s%s ", BYTES_ARG(event->name), event->timer ? " (timer)" : "");
    (void)rules_args_to_json(x->contract->program, event->name, event->args, x->out);
    if (result->end == RULES_FAULT) {
        x->fault = arena_printf(x->contract->arena,
                                "the worked example faults with these settings: %s in event %.*s",
                                rules_fault_name(result->fault), BYTES_ARG(event->name));
    }
    if (result->end != RULES_ACCEPTED) {
        buf_printf(x->out, ": not accepted with these settings: %s%s\n",
                   arena_text(x->contract->arena, result->why), rules_fault_name(result->fault));
        return false;
    }
    buf_put_u8(x->out, '\n');
    for (size_t i = 0; i < result->posting_count; i++) {
        add_change(x, result->postings[i].debit, -result->postings[i].quanta);
        add_change(x, result->postings[i].credit, result->postings[i].quanta);
    }
    return ++x->event_count < EXAMPLE_EVENTS_MAX;
}

static const char *run_example(const struct contract_template *contract, struct buf *out)
{
    const struct rules_program *p = contract->program;
    struct example x = {.contract = contract, .out = out};
    buf_put_text(out, "Example with your values:\n");
    test_replay(p, 0, on_event, &x);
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

/* The example is the first test: in the template itself, or else in its example file. */
static err render_example(const struct contract_template *t,
                          const struct template_settings *settings, struct bytes *ret,
                          struct errtext *reterr)
{
    if (t->program->test_count > 0) {
        return template_render_with_tests(t, settings, ret, reterr);
    }
    struct template_source source = t->source;
    struct contract_template joined;
    struct buf text;
    buf_init_in(&text, t->arena, source.text.size + 1 + source.example.size);
    (void)rules_test_file_join(source.text, source.example, &text);
    source.text = buf_bytes(&text);
    err e = template_open(&source, &t->program->env, t->arena, &joined, reterr);
    e = failed(e) ? e : template_render_with_tests(&joined, settings, ret, reterr);
    template_close(&joined);
    return e;
}

const char *template_example(const struct contract_template *t, const struct template_build *built,
                             struct buf *out)
{
    const struct rules_program *rendered = built->compiled.program;
    struct template_settings settings = {.count = 0};
    struct template_source source = {.name = t->source.name};
    struct contract_template contract = {0};
    struct errtext why;
    const char *fault = NULL;
    if (t->program->test_count == 0 && t->source.example.size == 0) {
        return NULL;
    }
    /* A test has fixed times, so it keeps the template's zone and dates. Each term gets the value
     * that it has on the user's effective date. */
    for (size_t i = 0; i < built->output.settings.count; i++) {
        struct template_setting s = built->output.settings.list[i];
        while (s.count > 1 && s.values[1].from <= rendered->facts.effective) {
            s.values++;
            s.count--;
        }
        if (s.kind != SETTING_ZONE && s.kind != SETTING_EFFECTIVE) {
            settings.list[settings.count++] =
                setting_of(s.kind, s.name, s.values[0].text, t->arena);
        }
    }
    if (failed(render_example(t, &settings, &source.text, &why)) ||
        failed(template_open(&source, &rendered->env, t->arena, &contract, &why))) {
        buf_printf(out, "The template's example does not fit these settings: %s\n", why.text);
    } else if (contract.program->test_count > 0) {
        fault = run_example(&contract, out);
    }
    template_close(&contract);
    return fault;
}
