/* Describes an export's batches and their accounts. */
#include <stdlib.h>

#include "apps/common/bank/export/bank_export_run.h"
#include "apps/formats/text/name_list.h"
#include "input/json_access.h"

void bank_export_leave(struct bank_export *x, const char *who, bool collects, int64_t cents,
                       struct bank_obstacle obstacle)
{
    const struct person *listed = people_find(&x->tables->holders.source.people, who);
    json_t *left = json_pack("{s:s,s:s,s:s,s:s*}", "who", who, "way", bank_way(collects), "amount",
                             bank_tables_amount(x->tables, cents), "name",
                             listed == NULL ? NULL : listed->cells[PEOPLE_NAME]);
    json_object_update_new(left, bank_obstacle_json(who, obstacle));
    json_array_append_new(x->report->left, left);
}

static err describe_order(struct bank_export *x, const struct bank_tables_batch *batch,
                          const struct match_order *o, const struct bank_file *file, json_t *list)
{
    struct bank_tables *b = x->tables;
    const struct bank_payment *issued = file == NULL ? NULL : bank_file_payment(file, o);
    const struct sepa_holder *listed = holders_find(&b->holders, o->holder);
    const struct sepa_holder *account = issued == NULL ? listed : issued->pain.holder;
    json_t *order = json_pack("{s:s,s:s,s:s,s:s?,s:s}", "who", o->who, "name",
                              account == NULL ? "" : account->name, "amount",
                              bank_tables_amount(b, llabs(o->cents)), "id", o->id, "iban",
                              account == NULL ? "" : account->iban);
    json_array_append_new(list, order);
    if (listed == NULL) {
        return err_ok();
    }
    if (strcmp(listed->iban, account->iban) != 0) {
        json_set_text(order, "current_iban", listed->iban);
        return err_ok();
    }
    holders_warn_of_lost_text(&b->holders, listed->party);
    struct bank_past past;
    TRY(bank_history_of(&x->history, account, batch, &past));
    json_object_update_new(order, json_pack("{s:s*,s:o*}", "previous_iban", past.previous_iban,
                                            "shared_with", holders_sharing(&b->holders, listed)));
    /* A new order is checked before it is recorded; this hold became known later. */
    if (past.hold != NULL && !(issued != NULL && issued->released) &&
        !bank_export_names(&x->options->release, o)) {
        const char *code = past.hold->return_code;
        json_set_text(order, "return_code", code == NULL ? "" : code);
    }
    return err_ok();
}

err bank_export_describe(struct bank_export *x, const struct bank_tables_batch *batch,
                         const struct match_order *orders, const struct bank_file *file,
                         json_t *list)
{
    if (x->tables->own != NULL &&
        holders_find(&x->tables->holders, x->tables->own->party) != NULL) {
        holders_warn_of_lost_text(&x->tables->holders, x->tables->own->party);
    }
    json_t *open = json_array();
    int64_t sum = 0;
    err e = err_ok();
    for (size_t i = 0; i < batch->count && !failed(e); i++) {
        if (orders[i].state == MATCH_OPEN) {
            e = describe_order(x, batch, &orders[i], file, open);
            sum += llabs(orders[i].cents);
        }
    }
    const int32_t upload_from = batch->due - SEPA_DEBIT_AHEAD_DAYS_MAX;
    const bool is_early = batch->collects && upload_from > x->options->today;
    json_array_append_new(
        list, json_pack("{s:s,s:s,s:s,s:s,s:b,s:o,s:s*}", "batch", batch->name, "way",
                        bank_way(batch->collects), "due", bank_tables_day(x->tables, batch->due),
                        "sum", bank_tables_amount(x->tables, sum), "new",
                        json_object_get(x->fresh, batch->name) != NULL, "orders", open,
                        "upload_from", is_early ? bank_tables_day(x->tables, upload_from) : NULL));
    return e;
}

/* The 2009 edition has an address only as free lines, which banks are phasing out. */
void bank_export_warn_address(struct bank_export *x, const struct match_order *order, bool collects)
{
    const struct sepa_holder *h = holders_find(&x->tables->holders, order->holder);
    if (h == NULL || x->options->edition != PAIN_2009 || x->warned_of_address) {
        return;
    }
    if (!collects && h->city[0] == '\0') {
        h = x->tables->own;
    }
    if (h->city[0] != '\0') {
        x->warned_of_address = true;
        report_warning(
            "--edition 2009 writes unstructured addresses for accounts outside the "
            "EEA, such as that of %s. Banks may reject them since 2026-11-15; use --edition 2019",
            h->party);
    }
}

/* The parties whose orders have that key; NULL if there are none. */
static const char *parties_with(const json_t *batch, const char *key, struct arena *a)
{
    const json_t *orders = json_object_get(batch, "orders");
    struct name_list names = {0};
    JSON_EACH (order, orders) {
        if (json_object_get(order, key) != NULL) {
            name_list_add(&names, json_get_text_or_null(order, "who"), a);
        }
    }
    return names.count == 0 ? NULL : name_list_text(&names, a);
}

static void warn_of_holds(const json_t *batches, struct arena *a)
{
    JSON_EACH (batch, batches) {
        const char *held = parties_with(batch, "return_code", a);
        if (held != NULL) {
            report_warning("%s has an order for %s, now on hold; withdraw it unless the bank "
                           "has the file",
                           json_get_text_or_null(batch, "batch"), held);
        }
    }
}

void bank_export_warn_accounts(const struct bank_export *x)
{
    struct bank_tables *b = x->tables;
    warn_of_holds(x->report->batches, &b->arena);
    warn_of_holds(x->report->open, &b->arena);
    JSON_EACH (batch, x->report->batches) {
        const char *name = json_get_text_or_null(batch, "batch");
        const char *changed = parties_with(batch, "previous_iban", &b->arena);
        const char *outdated = parties_with(batch, "current_iban", &b->arena);
        const char *upload_from = json_get_text_or_null(batch, "upload_from");
        if (upload_from != NULL && !x->options->json) {
            report_note(
                "upload %s on %s or later, unless your bank takes direct debits more than %d "
                "days ahead",
                name, upload_from, SEPA_DEBIT_AHEAD_DAYS_MAX);
        }
        if (changed != NULL) {
            report_note("%s uses a changed account for %s", name, changed);
        }
        if (outdated != NULL) {
            report_warning("%s keeps the former account of %s; withdraw such an order unless "
                           "the bank has the file",
                           name, outdated);
        }
    }
    if (json_array_size(x->report->batches) > 0 &&
        issuer_list_account(&b->holders.source, b->own->party).state != ACCOUNT_PAYABLE) {
        report_warning("the contract's own account %s is not confirmed; check it before you "
                       "upload a file",
                       b->own->iban);
    }
    if (x->report->previous_account != NULL) {
        report_note("the contract's own account has changed from %s to %s",
                    x->report->previous_account, b->own->iban);
    }
}
