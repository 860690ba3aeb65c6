#include "apps/common/bank/bank_due.h"

#include <stdlib.h>
#include <string.h>

#include "formats/text/name_list.h"

struct debtor {
    const char *who;
    int32_t due; /* of the last invoice, but not before the debit */
};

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

void bank_warn_early(struct bank_tables *b, const struct bank_invoices *invoices,
                     const struct match_order *debits, size_t count, int32_t day)
{
    struct debtor *list = arena_new(&b->arena, count + 1, sizeof *list);
    struct map debtors;
    map_init(&debtors, 0, 0);
    for (size_t i = 0; i < count; i++) {
        list[i] = (struct debtor){debits[i].who, day};
        (void)map_put(&debtors, bytes_text(list[i].who), &list[i]);
    }
    for (size_t i = 0; i < invoices->count; i++) {
        const struct bank_invoice *invoice = &invoices->list[i];
        const char *debtor = invoice->cents > 0 ? invoice->payer : invoice->payee;
        struct debtor *d = map_get(&debtors, session_text(debtor));
        if (d != NULL && invoice->cents != 0 && invoice->due > d->due) {
            d->due = invoice->due;
        }
    }
    map_done(&debtors);
    report(b, list, count, day);
}

err bank_warn_uncovered(struct bank_tables *b, const struct match_order *transfers, size_t count,
                        json_t **ret)
{
    int64_t balance = 0;
    int64_t ordered = 0;
    bool has_funding = false;
    if (!b->schema.receives) {
        return err_ok(); /* the account is funded outside the contract */
    }
    const err e = bank_tables_read_bookings(b);
    if (failed(e)) {
        return err_is(e, ERR_DENIED) ? err_ok() : e; /* another party may book the statements */
    }
    for (size_t i = 0; i < b->booking_count; i++) {
        balance += b->bookings[i].cents;
        has_funding |= !b->bookings[i].undone && strcmp(b->bookings[i].who, "@funding") == 0;
    }
    if (b->schema.is_funded && (!has_funding || balance < 0)) {
        return err_ok(); /* funding is not booked, or only in part, so the balance is unknown */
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
