#include "apps/energy/import/member_prices.h"

#include "apps/energy/import/member_list.h"
#include "apps/energy/import/member_trial.h"
#include "clients/core/rows.h"
#include "clients/core/state_cache.h"
#include "input/json_access.h"
#include "rules/model/civil.h"

enum { ROW_TEXT_MAX = 4096 };

struct pricing {
    struct list_import *import;
    struct state_cache *mirror;
    struct arena scratch;
    json_t *prices, *rates; /* {party: {first day: value}}, with ascending days */
    json_t *meter_rates;    /* likewise */
    json_t *changes;
};

static void remember(json_t *all, const char *party, const char *since, const char *value)
{
    if (json_object_get(all, party) == NULL) {
        json_object_set_new(all, party, json_object());
    }
    json_set_text(json_object_get(all, party), since, value);
}

static void on_price(void *ctx, struct table_row *row)
{
    remember(ctx, field_text(row, "meter"), field_text(row, "since"), field_text(row, "price"));
}

static void on_rate(void *ctx, struct table_row *row)
{
    if (strcmp(field_text(row, "side"), "made") == 0) {
        remember(ctx, field_text(row, "who"), field_text(row, "since"),
                 field_true(row, "reverse") ? "reverse_charge" : field_text(row, "rate"));
    }
}

/* An empty text stands for the owner's rate. */
static void on_meter_rate(void *ctx, struct table_row *row)
{
    remember(ctx, field_text(row, "meter"), field_text(row, "since"),
             field_has(row, "rate") ? field_text(row, "rate") : "");
}

static json_t *value_on(json_t *history, const char *day)
{
    json_t *found = NULL;
    const char *since = NULL;
    json_t *value = NULL;
    json_object_foreach(history, since, value)
    {
        if (strcmp(since, day) <= 0) {
            found = value;
        }
    }
    return found;
}

/* Whether it is a price or rate that differs from the recorded one. */
static bool describe(struct pricing *p, const struct import_row *row, json_t *written)
{
    const json_t *keys = json_array_get(written, 0);
    json_t *price = json_object_get(json_array_get(written, 1), "price");
    json_t *value = price != NULL ? price : json_object_get(json_array_get(written, 1), "rate");
    const char *party = json_string_value(json_array_get(keys, 0));
    const char *since = json_string_value(json_array_get(keys, json_array_size(keys) - 1));
    if (value == NULL || party == NULL || since == NULL || json_array_size(keys) < 2 ||
        strcmp(since, "0001-01-01") == 0) {
        return false;
    }
    json_t *old =
        value_on(json_object_get(price != NULL ? p->prices : p->meter_rates, party), since);
    const char *owner = json_get_text_or_null(row->args, "owner");
    if (price == NULL && json_string_length(old) == 0 && owner != NULL) {
        old = value_on(json_object_get(p->rates, owner), since);
    }
    if (json_equal(old, value)) {
        return false;
    }
    json_auto_t *change =
        json_pack("{sO sO* ss sO? sO ss}", "meter", json_object_get(row->args, "meter"), "number",
                  json_object_get(row->extra, "number"), "field",
                  price != NULL ? "price" : "vat_rate", "old", old, "new", value, "since", since);
    /* A row and the correction just before it can both set the same price. */
    if (!json_equal(change, json_array_get(p->changes, json_array_size(p->changes) - 1))) {
        json_array_append(p->changes, change);
    }
    const char *listed = json_get_text_or_null(row->extra, "price_since");
    if (price != NULL && listed != NULL && strcmp(since, listed) < 0) {
        find_fault(&p->import->findings, &row->at, bytes_text(listed),
                   "this price would already apply from %s; enter it in the month before it "
                   "begins, on the 2nd or later",
                   since);
    }
    return true;
}

/* The contract decides from when a value applies, so the event is evaluated. */
static err evaluate(struct pricing *p, const struct import_row *row, const struct import_row *event,
                    bool *ret_changes)
{
    const struct rules_program *program = p->import->law->programs[0];
    struct rules_out out;
    arena_reset(&p->scratch);
    TRY(state_cache_try(p->mirror, p->import->law, &event->typed, &p->scratch, &out));
    *ret_changes = false;
    if (out.end != RULES_ACCEPTED) {
        /* An admission may need a departure first, so member_order_try reports it. */
        if (event->derived) {
            member_list_reject(p->import, event, &out);
        }
        return err_ok();
    }
    for (size_t i = 0; i < out.row_count; i++) {
        if (out.rows[i].removed) {
            continue;
        }
        struct buf text;
        buf_init_in(&text, &p->scratch, ROW_TEXT_MAX);
        buf_put_text(&text, "[");
        TRY(rules_key_print(program, out.rows[i].key, &text));
        buf_put_text(&text, ",");
        TRY(rules_row_print(program, out.rows[i].table, out.rows[i].row, &text));
        buf_put_text(&text, "]");
        json_auto_t *written = json_loadb((const char *)text.data, text.size, 0, NULL);
        *ret_changes |= describe(p, row, written);
    }
    return err_ok();
}

static err derive_correction(struct list_import *m, const struct import_row *row, const char *since,
                             json_t *price)
{
    return list_import_derive(m, row->at, "correct_price",
                              json_pack("{sO ss sO ss}", "meter",
                                        json_object_get(row->args, "meter"), "since", since,
                                        "price", price, "reason", MEMBER_LIST_REASON));
}

/* Typed arguments are canonical, so they compare prices in any notation. An unchanged price is not
 * evaluated, because it may be too old to correct. */
static err correct(struct pricing *p, const struct import_row *row, const char *since, json_t *old)
{
    struct list_import *m = p->import;
    bool changes = false;
    TRY(derive_correction(m, row, since, old));
    const struct law_event unchanged = list_import_take_back(m);
    TRY(derive_correction(m, row, since, json_object_get(row->args, "price")));
    const struct import_row event = m->rows[m->row_count - 1];
    if (!bytes_equal(unchanged.args, event.typed.args)) {
        TRY(evaluate(p, row, &event, &changes));
    }
    if (!changes) {
        (void)list_import_take_back(m);
    }
    return err_ok();
}

static err correct_history(struct pricing *p, const struct import_row *row)
{
    const json_t *cell = json_object_get(row->extra, "price_since");
    if (member_list_day(p->import, row, cell, NO_DAY) == NO_DAY || row->keeps_price) {
        return err_ok();
    }
    const char *first = json_string_value(cell);
    json_t *history = json_object_get(p->prices, json_get_text_or_null(row->args, "meter"));
    const char *since = NULL;
    json_t *old = value_on(history, first);
    if (old != NULL) {
        TRY(correct(p, row, first, old));
    }
    json_object_foreach(history, since, old)
    {
        if (strcmp(since, first) > 0) {
            TRY(correct(p, row, since, old));
        }
    }
    return err_ok();
}

static err plan_prices(struct pricing *p)
{
    struct list_import *m = p->import;
    const struct rules_program *program = m->law->programs[0];
    const struct table_scan scans[] = {
        {program, "tariff", NULL, ROWS_OPTIONAL, on_price, p->prices},
        {program, "taxation", NULL, ROWS_OPTIONAL, on_rate, p->rates},
        {program, "meter_tax", NULL, ROWS_OPTIONAL, on_meter_rate, p->meter_rates},
    };
    for (size_t i = 0; i < sizeof scans / sizeof *scans; i++) {
        struct rows rows;
        TRY(rows_for_each(m->session, &scans[i], false, &rows));
    }
    for (size_t i = 0; i < m->row_count - m->derived; i++) {
        const struct import_row row = m->rows[i];
        bool changes = false;
        if (json_object_get(row.args, "price") == NULL) {
            continue;
        }
        TRY(correct_history(p, &row));
        if (!row.there) {
            TRY(evaluate(p, &row, &row, &changes));
        }
    }
    return err_ok();
}

err member_prices_plan(struct list_import *m, json_t *changes)
{
    struct pricing p = {.import = m,
                        .mirror = state_cache_new(m->session, m->law->programs[0]),
                        .prices = json_object(),
                        .rates = json_object(),
                        .meter_rates = json_object(),
                        .changes = changes};
    arena_init(&p.scratch, RULES_APPLY_ARENA_MAX);
    const err e = plan_prices(&p);
    arena_done(&p.scratch);
    json_decref(p.prices);
    json_decref(p.rates);
    json_decref(p.meter_rates);
    state_cache_free(p.mirror);
    return e;
}
