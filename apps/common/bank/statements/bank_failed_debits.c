#include "apps/common/bank/statements/bank_failed_debits.h"

#include "apps/formats/text/name_list.h"
#include "cli/common/command.h"
#include "clients/core/row_fields.h"

/* The arguments of `letter write`, or NULL. */
static const char *letter_for(struct bank_tables *b, const char *who)
{
    if (bank_schema_has_bills(&b->schema)) {
        return arena_printf(&b->arena, "tax-notice %s bill:%s", b->law.name, who);
    }
    const bool is_community = program_has_field(b->law.programs[0], "holding", "owner");
    return is_community ? arena_printf(&b->arena, "statement %s --to %s", b->law.name, who) : NULL;
}

static void advise_contract(const struct bank_status *s, size_t contract,
                            const struct map *returned)
{
    const struct match *m = s->match;
    struct bank_tables *b = &s->account->tables[contract];
    struct name_list names = {0};
    const char *letter = NULL;
    for (size_t i = 0; i < m->order_count; i++) {
        const struct match_order *o = &m->orders[i];
        const bool is_rejected = s->events[i] != NULL && s->events[i]->refusal == NULL;
        const bool is_returned = map_get(returned, bytes_text(o->id)) != NULL;
        if (o->cents > 0 && (is_rejected || is_returned) &&
            match_contract_of(m, o->who) == contract) {
            name_list_add(&names, match_bare(m, o->who), &b->arena);
            if (letter == NULL) {
                letter = letter_for(b, match_bare(m, o->who));
            }
        }
    }
    if (letter != NULL) {
        report_note("the direct debit has failed for %s; write each payer what she now owes and "
                    "how she pays, as with: concordat letter write %s --pdf letter.pdf",
                    name_list_text(&names, &b->arena), letter);
    }
}

void bank_failed_debits_advise(const struct bank_status *s)
{
    struct map returned = {0};
    for (size_t i = 0; i < s->match->step_count; i++) {
        struct match_step *step = &s->match->steps[i];
        if (step->action == MATCH_RETURN && step->order != NULL && step->refusal == NULL) {
            (void)map_put(&returned, bytes_text(step->order->id), step);
        }
    }
    for (size_t i = 0; i < s->account->count; i++) {
        advise_contract(s, i, &returned);
    }
    map_done(&returned);
}
