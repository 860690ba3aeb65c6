#include "apps/energy/import/listed_prices.h"

#include "apps/energy/import/dated_values.h"
#include "apps/energy/import/member_list.h"
#include "apps/formats/table/number.h"
#include "input/json_access.h"
#include "rules/host/lookup.h"

/* The amounts of a price by time. */
static const struct {
    const char *column, *field;
} AMOUNTS[] = {{"markup", "markup"}, {"lowest_price", "lowest"}, {"highest_price", "highest"}};

enum { AMOUNT_COUNT = sizeof AMOUNTS / sizeof *AMOUNTS };

/* ---- rows ---- */

static void read_schedule(struct list_import *m, const struct import_row *row, json_t *cells)
{
    json_t *schedule = json_object_get(row->extra, "schedule");
    const bool is_blank = number_blank(session_text(json_string_value(schedule)));
    if (schedule != NULL) {
        json_object_set(cells, "schedule", is_blank ? json_null() : schedule);
    }
    for (size_t i = 0; i < AMOUNT_COUNT; i++) {
        const json_t *cell = json_object_get(row->extra, AMOUNTS[i].column);
        if (is_blank && json_is_string(cell)) {
            find_fault(
                &m->findings, &row->at, bytes_text(json_string_value(cell)),
                "a markup, lowest or highest price needs a schedule; name one, or empty this cell");
        } else if (!is_blank) {
            json_object_set_new(cells, AMOUNTS[i].column, member_list_price(m, row, cell));
        }
    }
}

static void read_consumer_row(struct list_import *m, const struct import_row *row,
                              const json_t *context, json_t *cells)
{
    const json_t *price = json_object_get(row->extra, "consumer_price");
    json_object_set_new(cells, "consumer_price", member_list_price(m, row, price));
    read_schedule(m, row, cells);
    if (json_is_string(price) && json_get_text_or_null(cells, "schedule") != NULL) {
        find_fault(&m->findings, &row->at, bytes_text(json_string_value(price)),
                   "a meter has a consumer price or a schedule, not both; empty one of the cells");
    }
}

static void read_producer_row(struct list_import *m, const struct import_row *row,
                              const json_t *context, json_t *cells)
{
    read_schedule(m, row, cells);
}

static err check_schedule(const struct dated_meter *meter, const struct dated_kind *kind)
{
    struct list_import *m = meter->trial->import;
    const char *name = json_get_text_or_null(meter->cells, "schedule");
    json_t *months = NULL;
    bool is_known = false;
    if (name == NULL) {
        return err_ok();
    }
    TRY(member_trial_rows(meter->trial, MEMBER_RECORDED, &months, "price_bands"));
    for (size_t i = 0; i < json_array_size(months); i++) {
        const json_t *keys = json_object_get(json_array_get(months, i), "keys");
        is_known |= json_equal(json_array_get(keys, 0), json_object_get(meter->cells, "schedule"));
    }
    json_decref(months);
    if (!is_known) {
        find_warning(
            &m->findings, &meter->at, bytes_of(NULL, 0),
            "the schedule '%s' has no prices yet, and its days cannot be billed without "
            "them; check its name, or import them with `concordat community import prices`",
            name);
    }
    return err_ok();
}

static err check_consumer(const struct dated_meter *meter, const struct dated_kind *kind)
{
    json_t *before = NULL;
    if (meter->since != NO_DAY) {
        TRY(dated_value_on(meter, kind, MEMBER_RECORDED, meter->since - 1, &before));
    }
    if (json_equal(json_object_get(before, "consumer_price"),
                   json_object_get(meter->cells, "consumer_price"))) {
        find_warning(&meter->trial->import->findings, &meter->at, bytes_text(meter->meter),
                     "this price is also recorded before that day; if that is wrong, first import "
                     "the earlier price with its own day");
    }
    json_decref(before);
    return check_schedule(meter, kind);
}

/* ---- values ---- */

static err read_time_price(const struct dated_meter *meter, enum member_state state, int32_t day,
                           const json_t *row, json_t *value)
{
    const json_t *by_time = json_object_get(row, "by_time");
    dated_value_copy(by_time, "prices", value, "schedule");
    for (size_t i = 0; i < AMOUNT_COUNT; i++) {
        dated_value_copy(by_time, AMOUNTS[i].field, value, AMOUNTS[i].column);
    }
    return err_ok();
}

static err read_consumer_price(const struct dated_meter *meter, enum member_state state,
                               int32_t day, const json_t *row, json_t *value)
{
    dated_value_copy(row, "price", value, "consumer_price");
    return read_time_price(meter, state, day, row, value);
}

static json_t *price_json(int64_t quanta)
{
    return json_sprintf("%lld.%05lld EUR/kWh", (long long)(quanta / 100000),
                        (long long)(quanta % 100000));
}

static err normalize(const struct dated_meter *meter, int32_t day, json_t *value)
{
    struct list_import *m = meter->trial->import;
    const struct rules_program *in_force = NULL;
    const bool by_time = json_get_text_or_null(value, "schedule") != NULL;
    TRY(law_in_force(m->law, day, &in_force));
    for (size_t i = 0; i < AMOUNT_COUNT; i++) {
        const char *column = AMOUNTS[i].column;
        if (!by_time) {
            json_object_del(value, column);
        } else if (json_get_text_or_null(value, column) == NULL) {
            const bool is_cap = strcmp(column, "highest_price") == 0;
            const int64_t cap = rules_term_number(in_force, bytes_text("highest_price"), day);
            json_object_set_new(value, column, price_json(is_cap ? cap : 0));
        }
    }
    if (by_time && json_object_del(value, "consumer_price") == 0 && day != CIVIL_DAY_MAX &&
        json_object_get(meter->cells, "schedule") == NULL) {
        find_fault(&m->findings, &meter->at, session_text(meter->number),
                   "this meter follows a schedule, so its consumer price would have no effect; "
                   "empty the cell or, to end the schedule, add an empty column 'Schedule'");
    }
    return err_ok();
}

/* ---- events ---- */

static void make_time_price(const json_t *value, struct member_event *event)
{
    event->name = "set_time_price";
    dated_value_copy(value, "schedule", event->args, "prices");
    for (size_t i = 0; i < AMOUNT_COUNT; i++) {
        dated_value_copy(value, AMOUNTS[i].column, event->args, AMOUNTS[i].field);
    }
}

static err make_consumer_event(const struct dated_meter *meter, int32_t day, const json_t *value,
                               struct member_event *event)
{
    bool is_useless = false;
    if (json_object_size(value) > 0) {
        TRY(dated_values_producers_sell(meter->trial, day, &is_useless));
    }
    if (is_useless) {
        find_fault(
            &meter->trial->import->findings, &meter->at, session_text(meter->number),
            "the producers sell, so a consuming meter's own price or schedule has no effect; "
            "empty the cell, and import a price between two members with `concordat "
            "community import prices`");
    } else if (json_get_text_or_null(value, "schedule") != NULL) {
        make_time_price(value, event);
    } else {
        event->name = "set_meter_price";
        dated_value_copy(value, "consumer_price", event->args, "price");
    }
    return err_ok();
}

/* A producer's schedule ends when her fixed price is stated again. */
static err make_producer_event(const struct dated_meter *meter, int32_t day, const json_t *value,
                               struct member_event *event)
{
    json_t *rows = NULL;
    if (json_get_text_or_null(value, "schedule") != NULL) {
        make_time_price(value, event);
        return err_ok();
    }
    TRY(member_trial_rows(meter->trial, MEMBER_PLANNED, &rows, "tariff[\"%s\"]", meter->meter));
    event->name = "correct_price";
    dated_value_copy(member_rows_on(rows, day), "price", event->args, "price");
    json_decref(rows);
    return err_ok();
}

static const struct dated_kind CONSUMERS = {.table = "meter_price",
                                            .since = "price_since",
                                            .for_one_seller = {"consumer_price", "schedule"},
                                            .read_row = read_consumer_row,
                                            .read_value = read_consumer_price,
                                            .normalize = normalize,
                                            .make_event = make_consumer_event,
                                            .check = check_consumer};

static const struct dated_kind PRODUCERS = {.table = "tariff",
                                            .since = "price_since",
                                            .of_producers = true,
                                            .restores = true,
                                            .read_row = read_producer_row,
                                            .read_value = read_time_price,
                                            .normalize = normalize,
                                            .make_event = make_producer_event,
                                            .check = check_schedule};

err listed_prices_plan(struct member_trial *t, json_t *changes)
{
    struct list_import *m = t->import;
    for (const struct import_row *row = m->rows; row < m->rows + m->row_count - m->derived; row++) {
        if (json_get_text_or_null(row->args, "price") != NULL &&
            json_get_text_or_null(row->extra, "consumer_price") != NULL) {
            find_warning(&m->findings, &row->at, bytes_of(NULL, 0),
                         "this row has a producer's price, so its consumer price is not used");
        }
    }
    TRY(dated_values_plan(t, &CONSUMERS, NULL, changes));
    return dated_values_plan(t, &PRODUCERS, NULL, changes);
}
