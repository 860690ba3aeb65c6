#include "apps/common/bank/bank_due.h"

#include <stdlib.h>
#include <string.h>

#include "formats/text/name_list.h"

struct debtor {
    const char *who;
    int32_t due; /* of the last invoice, but not before the debit */
};

struct search {
    struct map debtors;
    size_t payer_key;
};

static err take_invoice(struct bank_tables *b, void *ctx, const json_t *key, const json_t *row)
{
    const struct search *s = ctx;
    const char *payer = json_string_value(json_array_get(key, s->payer_key));
    const char *gross = json_string_value(json_object_get(row, "gross"));
    const char *due = json_string_value(json_object_get(row, "due"));
    struct debtor *d = map_get(&s->debtors, session_text(payer));
    const bool charges = gross != NULL && gross[0] != '-' && strpbrk(gross, "123456789") != NULL;
    int32_t day = 0;
    if (d != NULL && charges && rules_day_parse(session_text(due), &day) && day > d->due) {
        d->due = day;
    }
    return err_ok();
}

static int latest_first(const void *a, const void *b)
{
    const struct debtor *x = a;
    const struct debtor *y = b;
    return x->due != y->due ? y->due - x->due : strcmp(x->who, y->who);
}

static void report(struct bank_tables *b, struct debtor *list, size_t count, int32_t day)
{
    qsort(list, count, sizeof *list, latest_first);
    for (size_t from = 0, to = 0; from < count && list[from].due > day; from = to) {
        struct name_list names = {0};
        for (to = from; to < count && list[to].due == list[from].due; to++) {
            name_list_add(&names, list[to].who, &b->arena);
        }
        const char *due = bank_tables_day(b, list[from].due);
        complain(EXIT_DONE,
                 "warning: the direct debit on %s collects invoices of %s that are not due until "
                 "%s; use --due %s, after `concordat bank withdraw` if it is already ordered",
                 bank_tables_day(b, day), name_list_text(&names, &b->arena), due, due);
    }
}

err bank_warn_early(struct bank_tables *b, const struct match_order *debits, size_t count,
                    int32_t day)
{
    const struct rules_program *p = b->law.programs[0];
    struct debtor *list = arena_new(&b->arena, count + 1, sizeof *list);
    struct search s = {.payer_key = 0};
    err e = err_ok();
    map_init(&s.debtors, 0, 0);
    for (size_t i = 0; i < count; i++) {
        list[i] = (struct debtor){debits[i].who, day};
        (void)map_put(&s.debtors, bytes_text(list[i].who), &list[i]);
    }
    for (size_t i = 0; i < rules_program_facts(p)->table_count && !failed(e); i++) {
        const struct rules_table_facts *t = rules_program_table(p, i);
        if (bytes_equal(t->owner, bytes_text(b->law.name)) &&
            bank_schema_payer_key(&b->schema, t->name, &s.payer_key)) {
            e = bank_tables_each_row(b, arena_text(&b->arena, t->name), take_invoice, &s);
        }
    }
    map_done(&s.debtors);
    TRY(e);
    report(b, list, count, day);
    return err_ok();
}

err bank_warn_uncovered(struct bank_tables *b, const struct match_order *transfers, size_t count,
                        json_t **ret)
{
    int64_t balance = 0;
    int64_t ordered = 0;
    if (!b->schema.receives) {
        return err_ok(); /* the account is funded outside the contract */
    }
    const err e = bank_tables_read_bookings(b);
    if (failed(e)) {
        return err_is(e, ERR_DENIED) ? err_ok() : e; /* another party may book the statements */
    }
    for (size_t i = 0; i < b->booking_count; i++) {
        balance += b->bookings[i].cents;
    }
    for (size_t i = 0; i < b->order_count; i++) {
        ordered -=
            b->orders[i].state == MATCH_OPEN && b->orders[i].cents < 0 ? b->orders[i].cents : 0;
    }
    for (size_t i = 0; i < count; i++) {
        ordered += transfers[i].cents;
    }
    if (ordered > balance) {
        complain(EXIT_DONE,
                 "warning: transfers of %s exceed the %s received and not yet paid out; check the "
                 "account's balance before you upload them",
                 bank_tables_amount(b, ordered), bank_tables_amount(b, balance));
        *ret = json_pack("{ss ss}", "transfers", bank_tables_amount(b, ordered), "received",
                         bank_tables_amount(b, balance));
    }
    return err_ok();
}
