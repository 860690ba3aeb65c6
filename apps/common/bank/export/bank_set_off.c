/* Set-off within one contract. bank_order sets a party's credit off against her final debts, but
 * only for those who are ordered. The others get the event bank_set_off. */
#include <stdlib.h>

#include "apps/common/bank/export/bank_export_run.h"
#include "base/scoped.h"
#include "clients/core/state_cache.h"
#include "input/json_access.h"

enum { KEY_BYTES_MAX = 1024 };

void bank_set_off_note(struct bank_export *x, const char *who, int64_t cents)
{
    const struct match_order party = {.who = who, .holder = who};
    if (!bank_export_names(&x->options->except, &party) &&
        !bank_doubts_defer_set_off(x, who, cents)) {
        /* The trials of both directions see the same state, and so report the same. */
        json_set_int(x->set_offs, who, cents);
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
    json_auto_t *ordered = json_object();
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
}

void bank_set_off_unreport(struct bank_export *x, const json_t *whom)
{
    for (size_t i = json_array_size(x->report->set_off); i > 0; i--) {
        const json_t *one = json_array_get(x->report->set_off, i - 1);
        bool is_named = false;
        for (size_t k = 0; k < json_array_size(whom); k++) {
            is_named |= json_equal(json_array_get(whom, k), json_object_get(one, "who"));
        }
        if (is_named && json_object_get(one, "contract") == NULL) {
            json_array_remove(x->report->set_off, i - 1);
        }
    }
}

/* ---- bills: the credit is their payer's ---- */

static const char *place_of(struct bank_tables *b, const char *name, const json_t *key)
{
    SCOPED_FREE char *quoted = json_dumps(key, JSON_ENCODE_ANY);
    const char *place = arena_printf(&b->arena, "%s[%s]", name, quoted);
    return place;
}

static err take_payer(struct bank_tables *b, void *entry, const json_t *key, const json_t *row)
{
    (void)b;
    (void)key;
    json_object_set_new(entry, "payer", json_copy(json_object_get(row, "payer")));
    return err_ok();
}

static err add_payer(struct bank_tables *b, json_t *entry)
{
    const char *bill = place_of(b, "bill", json_object_get(entry, "who"));
    return bank_tables_query(b, bank_tables_rows_of(b->law.name, bill), take_payer, entry);
}

/* Lowers *cents to what the report's set-offs leave of her credit. */
static err limit_to_rest(struct bank_export *x, const json_t *payer, int64_t *cents)
{
    struct bank_tables *b = x->tables;
    int64_t taken = 0;
    JSON_EACH (one, x->report->set_off) {
        if (json_equal(json_object_get(one, "payer"), payer)) {
            const char *who = json_get_text_or_null(one, "who");
            taken += json_get_int(x->set_offs, who);
        }
    }
    if (taken == 0) {
        return err_ok();
    }
    const struct rules_store *store = state_cache_store(x->mirror);
    struct buf key;
    size_t family = 0;
    buf_init_in(&key, &b->arena, KEY_BYTES_MAX);
    TRY(rules_account_key(b->law.programs[0], bytes_text(place_of(b, "excess", payer)), &key,
                          &family, &b->session.why));
    const int64_t rest = store->balance(store->ctx, buf_bytes(&key)) - taken;
    if (rest < *cents) {
        *cents = rest;
    }
    return state_cache_failure(x->mirror);
}

err bank_set_off_follow_payers(struct bank_export *x)
{
    struct bank_tables *b = x->tables;
    const size_t count = json_array_size(x->report->set_off);
    if (count == 0 || !bank_schema_has_bills(&b->schema)) {
        return err_ok();
    }
    for (size_t i = 0; i < count; i++) {
        TRY(add_payer(b, json_array_get(x->report->set_off, i)));
    }
    /* Transfers are tried on the state before the direct debits and their set-offs. */
    for (size_t i = json_array_size(x->report->left); i > 0; i--) {
        json_t *one = json_array_get(x->report->left, i - 1);
        int64_t cents = 0;
        if (strcmp(json_get_text_or_null(one, "cause"), "withheld") != 0 ||
            !bank_tables_cents(json_object_get(one, "amount"), &cents)) {
            continue;
        }
        TRY(add_payer(b, one));
        TRY(limit_to_rest(x, json_object_get(one, "payer"), &cents));
        if (cents > 0) {
            json_set_text(one, "amount", bank_tables_amount(b, cents));
            json_object_del(one, "payer");
        } else {
            json_array_remove(x->report->left, i - 1);
        }
    }
    return err_ok();
}
