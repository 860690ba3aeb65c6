/* Set-off within one contract. bank_order sets a party's credit off against her final debts, but
 * only for those who are ordered. The others get the event bank_set_off. */
#include "apps/common/bank/bank_export_run.h"

void bank_set_off_note(struct bank_export *x, const char *who, int64_t cents)
{
    const struct match_order party = {.who = who, .holder = who};
    if (!bank_export_names(&x->options->except, &party)) {
        /* The trials of both directions see the same state, and so report the same. */
        json_object_set_new(x->set_offs, who, json_integer(cents));
    }
}

static void note_ordered(const struct bank_tables_event *orders, size_t count, json_t *ordered)
{
    for (size_t i = 0; i < count; i++) {
        const json_t *whom = json_object_get(orders[i].args, "whom");
        for (size_t k = 0; k < json_array_size(whom); k++) {
            json_object_set_new(ordered, json_string_value(json_array_get(whom, k)), json_true());
        }
    }
}

void bank_set_off_plan(struct bank_export *x, struct bank_tables_event *events, size_t *count)
{
    struct bank_tables *b = x->tables;
    const bool has_event =
        rules_program_event_find(law_today(&b->law), bytes_text("bank_set_off")) != NULL;
    json_t *ordered = json_object();
    json_t *whom = NULL;
    note_ordered(events, *count, ordered);
    for (size_t i = 0; i < b->known_count && json_object_size(x->set_offs) > 0; i++) {
        const char *who = b->known[i];
        const json_t *cents = json_object_get(x->set_offs, who);
        const bool with_order = json_object_get(ordered, who) != NULL;
        if (cents == NULL || (!with_order && !has_event)) {
            continue;
        }
        json_array_append_new(x->report->set_off,
                              json_pack("{s:s,s:s,s:b}", "who", who, "amount",
                                        bank_tables_amount(b, json_integer_value(cents)),
                                        "with_order", with_order));
        if (with_order) {
            continue;
        }
        if (whom == NULL || json_array_size(whom) == x->list_max) {
            whom = json_array();
            events[(*count)++] = (struct bank_tables_event){
                .action = "bank_set_off", .args = json_pack("{s:o}", "whom", whom)};
        }
        json_array_append_new(whom, json_string(who));
    }
    json_decref(ordered);
}
