/* The template's worked example, as steps with their amounts. */
#include "apps/common/reading/parts.h"

#include "base/limits.h"
#include "base/scoped.h"
#include "cli/common/show.h"
#include "cli/template/review.h"

struct example {
    struct reading_subject subject; /* its program is the one with the example */
    json_t *steps;
};

static const char *argument_label(const struct reading_subject *c, const struct event *e,
                                  struct bytes name)
{
    const char *key =
        arena_printf(c->locale->arena, "arg.%.*s.%.*s", BYTES_ARG(e->name), BYTES_ARG(name));
    const char *label = labels_find(&c->labels, c->locale, key);
    return label != NULL ? label : reading_label(c, "arg", name);
}

static json_t *facts_json(const struct reading_subject *c, const struct rules_event *event)
{
    const struct event *e = program_event(c->program, event->name);
    json_t *facts = json_array();
    SCOPED(buf) text = buf_empty(CONTRACT_BYTES_MAX);
    (void)rules_args_to_json(c->program, event->name, event->args, &text);
    json_auto_t *args = show_parsed(buf_bytes(&text));
    /* A timer's arguments are the contract's own bookkeeping, and a hash tells a reader nothing. */
    for (const struct field *f = e->args; !event->timer && f < e->args + e->arg_count; f++) {
        const json_t *value = json_object_getn(args, (const char *)f->name.data, f->name.size);
        if (value == NULL || json_is_null(value) || f->type->kind == TYPE_BYTES) {
            continue;
        }
        const char *shown =
            json_is_array(value)
                ? SAID(c->locale, READING_ITEMS,
                       locale_number(c->locale, (int128)json_array_size(value), 0, 0))
                : reading_value(c, f->name, f->type, value);
        json_array_append_new(
            facts, json_pack("{s:s,s:s}", "label", argument_label(c, e, f->name), "value", shown));
    }
    return facts;
}

static json_t *results_json(const struct reading_subject *c, const struct rules_out *result)
{
    json_t *results = json_array();
    struct arena *a = c->locale->arena;
    if (result->end != RULES_ACCEPTED) {
        const char *why = result->end == RULES_FAULT ? rules_fault_name(result->fault)
                                                     : reading_phrase(c, result->why);
        json_array_append_new(results, json_string(SAID(c->locale, READING_REFUSED, why)));
    }
    for (size_t i = 0; i < result->posting_count;) {
        const struct bytes clause = result->postings[i].clause;
        json_auto_t *distinct = json_array(); /* one amount often passes through several accounts */
        const char *amounts = "";
        for (; i < result->posting_count && bytes_equal(result->postings[i].clause, clause); i++) {
            const struct rules_posting *p = &result->postings[i];
            struct buf amount;
            buf_init_in(&amount, a, NUM_TEXT_MAX + NAME_BYTES_MAX);
            rules_amount_print(rules_program_family(c->program, p->debit_family)->measure,
                               p->quanta, &amount);
            reading_add_once(distinct,
                             reading_amount(c->locale, arena_text(a, buf_bytes(&amount))));
        }
        for (size_t k = 0; k < json_array_size(distinct); k++) {
            amounts = arena_printf(a, "%s%s%s", amounts, k == 0 ? "" : "; ",
                                   json_string_value(json_array_get(distinct, k)));
        }
        json_array_append_new(
            results, json_string(SAID(c->locale, READING_BOOKED, arena_text(a, clause), amounts)));
    }
    return results;
}

static void on_step(void *ctx, const struct rules_program *program, const struct rules_event *event,
                    const struct rules_out *result)
{
    struct example *x = ctx;
    struct reading_subject *c = &x->subject;
    if (event->timer && result->end == RULES_ACCEPTED && result->posting_count == 0) {
        return; /* such as a reminder that finds nothing overdue */
    }
    c->program = program;
    const char *label = reading_label(c, "event", event->name);
    json_array_append_new(
        x->steps, json_pack("{s:s,s:o,s:o}", "label",
                            event->timer ? SAID(c->locale, READING_AUTOMATIC, label) : label,
                            "facts", facts_json(c, event), "results", results_json(c, result)));
}

json_t *reading_example(const struct reading_subject *c)
{
    struct example x = {*c, json_array()};
    template_example_of(c->program, on_step, &x);
    return x.steps;
}
