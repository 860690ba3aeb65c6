#include "apps/energy/import/consumer_prices.h"

#include "apps/energy/import/member_list.h"
#include "base/map.h"
#include "clients/core/rows.h"
#include "rules/model/civil.h"

#define PRICE_EVENT "set_meter_price"

/* A meter's recorded prices, newest first. A NULL price is the community's. */
struct recorded_price {
    int32_t since;
    const char *price;
    const struct recorded_price *earlier;
};

/* What a row says. */
struct listed_price {
    struct place at;
    const char *meter, *number, *price;
    int32_t since;     /* NO_DAY: blank */
    int32_t first_day; /* of the meter; NO_DAY: blank, or admitted before */
};

struct pricing {
    struct member_trial *trial;
    struct list_import *import;
    json_t *changes;
    int32_t founded, coming_month;
    struct map recorded, listed; /* by meter */
    struct map with_readings;    /* the meters that have any; read on demand */
    bool knows_readings;
};

static void on_price(void *ctx, struct table_row *row)
{
    struct pricing *p = ctx;
    struct arena *a = &p->import->arena;
    struct recorded_price *one = arena_new(a, 1, sizeof *one);
    one->since = field_day(row, "since");
    if (field_has(row, "price")) {
        one->price = arena_text(a, bytes_text(field_text(row, "price")));
    }
    one->earlier = map_put(&p->recorded, bytes_text(field_text(row, "meter")), one);
}

static void on_month(void *ctx, struct table_row *row)
{
    struct pricing *p = ctx;
    (void)map_put(&p->with_readings, bytes_text(field_text(row, "meter")), p);
}

static err read_table(struct pricing *p, const char *table,
                      void (*on_row)(void *ctx, struct table_row *row))
{
    const struct table_scan scan = {
        p->import->law->programs[0], table, NULL, ROWS_VISIBLE, on_row, p};
    return member_list_read_all(p->import, &scan);
}

static bool same_price(const char *a, const char *b)
{
    return a == NULL || b == NULL ? a == b : strcmp(a, b) == 0;
}

static const char *price_on(const struct recorded_price *history, int32_t day)
{
    while (history != NULL && history->since > day) {
        history = history->earlier;
    }
    return history == NULL ? NULL : history->price;
}

static int32_t next_month(int32_t day)
{
    return civil_day_month(civil_day_month(day) + 31);
}

/* ---- events ---- */

static struct member_event event_of(const struct listed_price *row, int32_t since)
{
    return (struct member_event){.at = row->at,
                                 .name = PRICE_EVENT,
                                 .args = json_pack("{ss so ss* ss}", "meter", row->meter, "since",
                                                   member_list_day_json(since), "price", row->price,
                                                   "reason", MEMBER_LIST_REASON),
                                 .table = "meter_price",
                                 .field = "price"};
}

/* The version in force in a month decides its prices. */
static err has_own_prices(struct pricing *p, int32_t month, bool *ret)
{
    const struct rules_program *in_force = NULL;
    TRY(law_in_force(p->import->law, month, &in_force));
    *ret = month >= rules_program_facts(in_force)->effective &&
           rules_program_event_find(in_force, bytes_text(PRICE_EVENT)) != NULL;
    return err_ok();
}

static err change(struct pricing *p, const struct listed_price *row, int32_t since, const char *old)
{
    struct member_outcome outcome;
    bool possible = false;
    if (same_price(old, row->price)) {
        return err_ok();
    }
    TRY(has_own_prices(p, since, &possible));
    if (!possible) {
        char day[CIVIL_DATE_TEXT_MAX];
        find_fault(&p->import->findings, &row->at, bytes_of(day, civil_day_print(since, day)),
                   "the contract has consumer prices only from the first day of its version 2; "
                   "enter a later day, and refund earlier months with a charge");
        return err_ok();
    }
    TRY(member_trial_add(p->trial, event_of(row, since), &outcome));
    if (outcome.malformed) { /* that month's version has other types than the newest */
        find_fault(&p->import->findings, &row->at, bytes_of(NULL, 0), "%s",
                   p->import->session->why.text);
    }
    json_array_append_new(p->changes,
                          json_pack("{ss ss* ss ss? ss? so}", "meter", row->meter, "number",
                                    row->number, "field", "consumer_price", "old", old, "new",
                                    row->price, "since", member_list_day_json(since)));
    return err_ok();
}

/* ---- first days ---- */

/* The first month of the meter for which the contract takes a price. */
static err find_first_month(struct pricing *p, const struct listed_price *row, int32_t *ret)
{
    const bool joins_later = row->first_day != NO_DAY && row->first_day > p->founded;
    int32_t month = civil_day_month(joins_later ? row->first_day : p->founded);
    const int32_t first = month;
    for (; month < p->coming_month; month = next_month(month)) {
        struct member_outcome outcome = {0};
        bool possible = false;
        TRY(has_own_prices(p, month, &possible));
        if (possible) {
            struct member_event event = event_of(row, month);
            event.quiet = true;
            TRY(member_trial_run(p->trial, event, &outcome));
        }
        if (outcome.accepted) {
            break;
        }
    }
    if (month > first) {
        char day[CIVIL_DATE_TEXT_MAX];
        find_notice(&p->import->findings, &row->at, bytes_of(day, civil_day_print(month, day)),
                    "this consumer price begins after the meter's first day, because earlier "
                    "months can no longer get one; they are billed at the community's price");
    }
    *ret = month;
    return err_ok();
}

/* Readings decide, not the admission, so that a repeated import finishes an interrupted one. */
static err plan_undated(struct pricing *p, const struct listed_price *row,
                        const struct recorded_price *history)
{
    int32_t since = p->coming_month;
    if (history == NULL && row->price != NULL) {
        if (!p->knows_readings) {
            TRY(read_table(p, "monthly", on_month));
            p->knows_readings = true;
        }
        if (map_get(&p->with_readings, bytes_text(row->meter)) == NULL) {
            TRY(find_first_month(p, row, &since));
        }
    } else if (history != NULL && row->price != NULL && same_price(history->price, row->price)) {
        return err_ok(); /* it may begin later, as the meter does */
    }
    return change(p, row, since, price_on(history, since));
}

static err plan_dated(struct pricing *p, const struct listed_price *row,
                      const struct recorded_price *history)
{
    if (row->price != NULL && same_price(price_on(history, row->since - 1), row->price)) {
        find_notice(&p->import->findings, &row->at, bytes_text(row->meter),
                    "this price is also recorded before that day; if that is wrong, first import "
                    "the earlier price with its own day");
    }
    TRY(change(p, row, row->since, price_on(history, row->since)));
    for (; history != NULL && history->since > row->since; history = history->earlier) {
        TRY(change(p, row, history->since, history->price));
    }
    return err_ok();
}

/* ---- rows ---- */

/* One after all of the meter's prices, so that a trial changes a row. */
static int32_t unused_month(const struct pricing *p, const struct listed_price *row)
{
    const struct recorded_price *newest = map_get(&p->recorded, bytes_text(row->meter));
    const int32_t last = row->since > p->coming_month ? row->since : p->coming_month;
    return next_month(newest != NULL && newest->since > last ? newest->since : last);
}

static err plan_row(struct pricing *p, const struct import_row *from)
{
    struct list_import *m = p->import;
    struct listed_price *row = arena_new(&m->arena, 1, sizeof *row);
    *row = (struct listed_price){
        .at = from->at,
        .meter = member_list_party(m, from, "meter"),
        .number = json_string_value(json_object_get(from->extra, "number")),
        .price = json_string_value(json_object_get(from->extra, "consumer_price")),
        .since = member_list_day(m, from, json_object_get(from->extra, "price_since"), NO_DAY),
        .first_day = member_list_day(m, from, json_object_get(from->args, "since"), NO_DAY)};
    if (row->since != NO_DAY && row->since < p->founded) {
        row->since = p->founded;
    }
    if (row->price != NULL) { /* the contract checks it, and gives it the ledger's notation */
        struct member_outcome outcome;
        TRY(member_trial_run(p->trial, event_of(row, unused_month(p, row)), &outcome));
        if (outcome.malformed) {
            find_fault(&m->findings, &row->at, bytes_text(row->price),
                       "expected a consumer price such as 0.095 EUR/kWh, with at most 5 decimals");
        }
        if (!outcome.accepted) {
            return err_ok();
        }
        row->price = outcome.value;
    }
    const struct listed_price *earlier = map_put(&p->listed, bytes_text(row->meter), row);
    if (earlier != NULL) {
        if (!same_price(earlier->price, row->price) || earlier->since != row->since) {
            find_fault(&m->findings, &row->at, session_text(row->number),
                       "an earlier row of this meter has another consumer price or day; give all "
                       "its rows the latest price and the day from which it applies");
        }
        return err_ok();
    }
    const struct recorded_price *history = map_get(&p->recorded, bytes_text(row->meter));
    return row->since == NO_DAY ? plan_undated(p, row, history) : plan_dated(p, row, history);
}

static err plan_rows(struct pricing *p)
{
    struct list_import *m = p->import;
    int32_t today = 0;
    const struct rules_program *earliest = NULL;
    TRY(member_list_today(m, &today));
    TRY(law_in_force(m->law, CIVIL_DAY_MIN, &earliest));
    p->founded = rules_program_facts(earliest)->effective;
    p->coming_month = next_month(today - 1);
    TRY(read_table(p, "meter_price", on_price));
    for (size_t i = 0; i < m->row_count - m->derived; i++) {
        const struct import_row row = m->rows[i];
        if (json_object_get(row.args, "price") == NULL) {
            TRY(plan_row(p, &row));
        } else if (json_is_string(json_object_get(row.extra, "consumer_price"))) {
            find_notice(&m->findings, &row.at, bytes_of(NULL, 0),
                        "this row has a producer's price, so its consumer price is not used");
        }
    }
    return err_ok();
}

err consumer_prices_plan(struct member_trial *t, json_t *changes)
{
    struct pricing p = {.trial = t, .import = t->import, .changes = changes};
    const err e = plan_rows(&p);
    map_done(&p.recorded);
    map_done(&p.listed);
    map_done(&p.with_readings);
    return e;
}
