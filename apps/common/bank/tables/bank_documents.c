#include "apps/common/bank/tables/bank_documents.h"

#include "apps/common/bank/tables/bank_invoices.h"
#include "base/mem.h"
#include "input/json_access.h"

enum { GROWTH = 1024 };

static void add(struct bank_documents *all, struct match_document one)
{
    if (one.number == NULL || one.who == NULL) {
        return;
    }
    if (all->count % GROWTH == 0) {
        all->list = mem_resize(all->list, all->count + GROWTH, sizeof one);
    }
    all->list[all->count++] = one;
}

static const char *text_of(struct bank_tables *b, const json_t *value)
{
    const char *text = json_string_value(value);
    return text == NULL ? NULL : arena_text(&b->arena, bytes_text(text));
}

static int64_t cents_of(const json_t *row, const char *field)
{
    int64_t cents = 0;
    return bank_tables_cents(json_object_get(row, field), &cents) ? cents : 0;
}

static err take_bill(struct bank_tables *b, void *ctx, const json_t *key, const json_t *row)
{
    const char *status = json_get_text_or_null(row, "status");
    if (status != NULL && strcmp(status, "paid") != 0) {
        const char *id = text_of(b, json_array_get(key, 0));
        add(ctx,
            (struct match_document){.number = id,
                                    .who = id,
                                    .holder = text_of(b, json_object_get(row, "payer")),
                                    .cents = cents_of(row, "amount") - cents_of(row, "relieved"),
                                    .needs_amount = true});
    }
    return err_ok();
}

static err take_recovery(struct bank_tables *b, void *ctx, const json_t *key, const json_t *row)
{
    add(ctx, (struct match_document){.number = text_of(b, json_array_get(key, 0)),
                                     .who = text_of(b, json_object_get(row, "debtor")),
                                     .cents = cents_of(row, "amount")});
    return err_ok();
}

static err read_invoices(struct bank_tables *b, bool old_too, struct bank_documents *all)
{
    struct bank_invoices invoices;
    const err e = bank_invoices_read(b, old_too, &invoices);
    for (size_t i = 0; i < invoices.count; i++) {
        const struct bank_invoice *one = &invoices.list[i];
        struct match_document d = {.number = one->number,
                                   .who = one->payer,
                                   .cents = one->cents,
                                   .needs_account = one->payee != NULL && one->cents < 0};
        add(all, d);
        if (one->reference != NULL && one->reference[0] != '\0') {
            d.number = one->reference;
            add(all, d);
        }
    }
    bank_invoices_done(&invoices);
    return e;
}

err bank_documents_read(struct bank_tables *b, bool all, struct bank_documents *ret)
{
    *ret = (struct bank_documents){0};
    if (b->schema.who_is_party) {
        TRY(read_invoices(b, all, ret));
    }
    const err e = b->schema.who_is_party ? bank_tables_each_row(b, "recovery", take_recovery, ret)
                                         : bank_window_each_unpaid_bill(b, take_bill, ret);
    for (size_t i = 0; i < ret->count && b->filtered; i++) {
        ret->list[i].holder = NULL; /* she may have another bill, which is hidden */
    }
    return err_is(e, ERR_DENIED) ? err_ok() : e;
}

err bank_documents_add_outside(struct bank_tables *b, const char *contract,
                               struct bank_documents *all)
{
    const size_t first = all->count;
    const char *name = arena_text(&b->arena, bytes_text(contract));
    const err e =
        bank_tables_query(b, bank_tables_rows_of(contract, "recovery"), take_recovery, all);
    for (size_t i = first; i < all->count; i++) {
        all->list[i].who = name;
    }
    return e;
}
