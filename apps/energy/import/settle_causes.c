#include "apps/energy/import/settle_causes.h"

#include "clients/core/rows.h"
#include "input/json_access.h"

#define LACKS_PRICES "a price schedule lacks this day"

enum { TEXTS_ARENA = 64 << 20 };

/* By the beginning of the contract's reason. */
static const struct {
    const char *reason, *fix;
} FIXES[] = {
    {LACKS_PRICES, "the organiser imports its prices with `concordat community import prices`"},
    {"this day lacks the producers' readings",
     "import them with `concordat community import readings`"},
    {"at most 40 producing meters", "let the community sell in this month, with set_seller"},
    {"a day has at most", "have the grid operator allocate the shares of this day"},
    {"not the organiser or the grid operator",
     "sign as one of those that the contract names for this day, with --as"},
};

static const char *fix_for(const char *reason)
{
    for (size_t i = 0; i < sizeof FIXES / sizeof *FIXES; i++) {
        if (strncmp(reason, FIXES[i].reason, strlen(FIXES[i].reason)) == 0) {
            return FIXES[i].fix;
        }
    }
    return "correct that, and run `concordat community settle`";
}

/* The schedules that a month's prices follow. */
struct schedules {
    const struct law *law;
    struct arena arena;
    int32_t month;
    json_t *by_price; /* a schedule's name, by the keys of the price that follows it */
    json_t *names;    /* an object as a set */
};

/* Rows come in the order of `since`, so the last one of a meter or pair stays. */
static void on_price(void *ctx, struct table_row *row)
{
    struct schedules *s = ctx;
    if (field_day(row, "since") > s->month) {
        return;
    }
    const char *key = arena_printf(&s->arena, "%s %s", field_text(row, "meter"),
                                   field_has(row, "who") ? field_text(row, "who") : "");
    json_t *name = json_object_get(json_object_get(row->fields, "by_time"), "prices");
    json_object_set(s->by_price, key, name != NULL ? name : json_null());
}

static void on_bands(void *ctx, struct table_row *row)
{
    struct schedules *s = ctx;
    json_object_set(s->names, field_text(row, "name"), json_null());
}

static err scan(struct schedules *s, const char *table,
                void (*on_row)(void *ctx, struct table_row *row))
{
    const struct table_scan query = {s->law->programs[0], table, NULL, ROWS_OPTIONAL, on_row, s};
    struct rows rows;
    return rows_for_each(s->law->session, &query, false, &rows);
}

/* The grid operator reads no prices of meters. For it, any schedule may be the one. */
static err read_names(struct schedules *s, int32_t month)
{
    const char *key = NULL;
    json_t *name = NULL;
    s->month = month;
    json_object_clear(s->by_price);
    json_object_clear(s->names);
    arena_reset(&s->arena);
    TRY(scan(s, "tariff", on_price));
    TRY(scan(s, "meter_price", on_price));
    TRY(scan(s, "pair_price", on_price));
    json_object_foreach(s->by_price, key, name)
    {
        if (json_is_string(name)) {
            json_object_set(s->names, json_string_value(name), json_null());
        }
    }
    return json_object_size(s->names) > 0 ? err_ok() : scan(s, "price_bands", on_bands);
}

static err has_prices(const struct law *law, const char *name, const char *day, bool *ret)
{
    const struct bytes keys[] = {bytes_text(name), bytes_text(day)};
    const struct rows_query query = {.request = {.contract = bytes_text(law->name),
                                                 .place = bytes_text("day_prices"),
                                                 .keys = keys,
                                                 .key_count = 2,
                                                 .page_size = 1},
                                     .view = ROWS_OPTIONAL};
    struct rows rows;
    rows_open(&rows, law->session, &query);
    *ret = rows_next(&rows);
    return rows_close(&rows);
}

static err report_schedules(struct schedules *s, int32_t day, struct findings *findings,
                            bool *ret_found)
{
    char date[CIVIL_DATE_TEXT_MAX];
    const char *name = NULL;
    json_t *unused = NULL;
    civil_day_print(day, date);
    if (s->month != civil_day_month(day)) {
        TRY(read_names(s, civil_day_month(day)));
    }
    json_object_foreach(s->names, name, unused)
    {
        bool has = false;
        TRY(has_prices(s->law, name, date, &has));
        if (!has) {
            *ret_found = true;
            find_fault(findings, NULL, bytes_text(date),
                       "not settled, because the schedule '%s' has no prices for this day; import "
                       "its calendar again, or a newer price file, with `concordat community "
                       "import prices %s FILE`, which also settles the day",
                       name, s->law->name);
        }
    }
    return err_ok();
}

static err report_day(struct schedules *s, int32_t day, const json_t *rejections,
                      struct findings *findings)
{
    char date[CIVIL_DATE_TEXT_MAX];
    bool is_reported = false;
    civil_day_print(day, date);
    const char *reason = json_get_text_or_null(rejections, date);
    if (reason == NULL) {
        find_fault(findings, NULL, bytes_text(date),
                   "not settled, because the day keeps changing; run `concordat community settle "
                   "%s` when the other imports have ended",
                   s->law->name);
        return err_ok();
    }
    if (strcmp(reason, LACKS_PRICES) == 0) {
        TRY(report_schedules(s, day, findings, &is_reported));
    }
    if (!is_reported) {
        find_fault(findings, NULL, bytes_text(date), "not settled: %s; %s", reason,
                   fix_for(reason));
    }
    return err_ok();
}

err settle_causes_report(const struct law *law, struct settle_days days, const json_t *rejections,
                         struct findings *findings)
{
    struct schedules s = {
        .law = law, .month = NO_DAY, .by_price = json_object(), .names = json_object()};
    err e = err_ok();
    arena_init(&s.arena, TEXTS_ARENA);
    for (size_t i = 0; i < days.count && !failed(e); i++) {
        e = report_day(&s, days.items[i].day, rejections, findings);
    }
    arena_done(&s.arena);
    json_decref(s.by_price);
    json_decref(s.names);
    return e;
}
