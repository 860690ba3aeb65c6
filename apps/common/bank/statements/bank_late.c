#include "apps/common/bank/statements/bank_late.h"

#include "apps/formats/text/name_list.h"
#include "cli/common/command.h"
#include "input/json_access.h"

static err take_closed_day(struct bank_tables *b, void *day, const json_t *key, const json_t *row)
{
    (void)b;
    (void)key;
    const char *text = json_get_text_or_null(row, "closed_through");
    if (text != NULL) {
        (void)rules_day_parse(bytes_text(text), day);
    }
    return err_ok();
}

json_t *bank_late_report(const struct bank_account *account, const struct match *m)
{
    json_t *all = json_array();
    for (size_t c = 0; c < account->count && m->step_count > 0; c++) {
        struct bank_tables *b = &account->tables[c];
        struct name_list refs = {0};
        int32_t closed = INT32_MIN;
        /* The entries are booked by now, and `bank_late` has the same facts. */
        if (failed(bank_tables_each_row(b, "bank_books", take_closed_day, &closed))) {
            continue;
        }
        for (size_t i = 0; i < m->step_count; i++) {
            const struct match_booking *k = &m->steps[i].booking;
            const bool is_here = k->who != NULL && match_contract_of(m, k->who) == c;
            if (is_here && m->steps[i].refusal == NULL && k->day <= closed) {
                const char *ref = k->ref;
                name_list_add(&refs, ref, &b->arena);
                json_array_append_new(all, json_pack("{s:s,s:s}", "ref", ref, "counts_on",
                                                     bank_tables_day(b, closed + 1)));
            }
        }
        if (refs.count > 0) {
            report_note("the books of %s are closed through %s, so %s %s on %s", b->law.name,
                        bank_tables_day(b, closed), name_list_text(&refs, &b->arena),
                        refs.count == 1 ? "counts" : "count", bank_tables_day(b, closed + 1));
        }
    }
    return all;
}
