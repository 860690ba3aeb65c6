#include "apps/energy/import/dated_values.h"

#include "apps/energy/import/member_list.h"
#include "apps/formats/text/day_text.h"
#include "base/map.h"
#include "base/require.h"
#include "input/json_access.h"
#include "rules/host/lookup.h"

struct comparison {
    struct member_trial *trial;
    struct list_import *import;
    const struct dated_kind *kind;
    json_t *changes;
    int32_t founded, coming_month;
    json_t *listed;           /* [cells, since] by meter */
    struct map with_readings; /* the meters that have any; read on demand */
    bool knows_readings;
};

/* The days on which a meter's cells apply, and what became of them. */
struct course {
    int32_t first, last;
    bool may_skip; /* a month that takes no change is no error */
    bool skipped, stopped;
};

static int32_t next_month(int32_t day)
{
    return civil_day_month(civil_day_month(day) + 31);
}

/* ---- values ---- */

void dated_value_copy(const json_t *from, const char *name, json_t *to, const char *new_name)
{
    json_t *text = json_object_get(from, name);
    if (json_is_string(text)) {
        json_object_set(to, new_name, text);
    }
}

err dated_value_on(const struct dated_meter *meter, const struct dated_kind *kind,
                   enum member_state state, int32_t day, json_t **ret)
{
    json_t *rows = NULL;
    TRY(member_trial_rows(meter->trial, state, &rows, "%s[\"%s\"]", kind->table, meter->meter));
    json_t *value = json_object();
    const err e = kind->read_value(meter, state, day, member_rows_on(rows, day), value);
    json_decref(rows);
    if (failed(e)) {
        json_decref(value);
        return e;
    }
    *ret = value;
    return err_ok();
}

static err apply_cells(const struct comparison *c, const struct dated_meter *meter, int32_t day,
                       json_t *value)
{
    const char *column = NULL;
    json_t *cell = NULL;
    json_object_foreach(meter->cells, column, cell)
    {
        json_object_del(value, column);
        dated_value_copy(meter->cells, column, value, column);
    }
    return c->kind->normalize(meter, day, value);
}

err dated_values_producers_sell(struct member_trial *t, int32_t day, bool *ret)
{
    const struct rules_program *in_force = NULL;
    const char *seller = NULL;
    TRY(law_in_force(t->import->law, day, &in_force));
    TRY(member_trial_parameter(t, in_force, "seller", day, &seller));
    *ret = bytes_equal(seller != NULL ? bytes_text(seller)
                                      : rules_term_text(in_force, bytes_text("seller"), day),
                       bytes_text("producers"));
    return err_ok();
}

/* A row also reaches later months that have the other seller, in which these would be rejected. */
static err drop_unused(const struct comparison *c, const struct dated_meter *meter, int32_t day,
                       json_t *value)
{
    const struct dated_kind *kind = c->kind;
    bool producers_sell = false;
    TRY(dated_values_producers_sell(c->trial, day, &producers_sell));
    if (producers_sell == kind->of_producers) {
        return err_ok();
    }
    for (size_t i = 0; i < sizeof kind->for_one_seller / sizeof *kind->for_one_seller; i++) {
        if (kind->for_one_seller[i] != NULL) {
            json_object_del(value, kind->for_one_seller[i]);
        }
    }
    return kind->normalize(meter, day, value);
}

/* Whether it has a text in a column that the admission does not apply. */
static bool has_own_text(const struct comparison *c, json_t *value)
{
    const char *column = NULL;
    json_t *text = NULL;
    bool has = false;
    json_object_foreach(value, column, text)
    {
        has |= json_is_string(text) &&
               (c->kind->shared == NULL || strcmp(column, c->kind->shared) != 0);
    }
    return has;
}

static void describe(const struct comparison *c, const struct dated_meter *meter, int32_t day,
                     json_t *old, json_t *new)
{
    json_auto_t *columns = json_copy(new);
    const char *column = NULL;
    json_t *unused = NULL;
    json_object_update_missing(columns, old);
    json_object_foreach(columns, column, unused)
    {
        json_t *before = json_object_get(old, column);
        json_t *after = json_object_get(new, column);
        if (!json_equal(before, after)) {
            json_array_append_new(c->changes,
                                  json_pack("{ss ss* ss sO? sO? so}", "meter", meter->meter,
                                            "number", meter->number, "field", column, "old", before,
                                            "new", after, "since", day_to_json(day)));
        }
    }
}

/* ---- one day ---- */

static err send_value(const struct comparison *c, const struct dated_meter *meter, int32_t day,
                      const json_t *value, struct course *course)
{
    struct member_event event = {.at = meter->at,
                                 .args = json_pack("{ss so ss}", "meter", meter->meter, "since",
                                                   day_to_json(day), "reason", MEMBER_LIST_REASON),
                                 .quiet = course->may_skip && day < c->coming_month};
    bool sent = false;
    err e = c->kind->make_event(meter, day, value, &event);
    if (!failed(e) && event.name != NULL) {
        json_incref(event.args);
        e = member_trial_send(c->trial, event, &sent);
    }
    json_decref(event.args);
    course->stopped = !sent && (!event.quiet || event.name == NULL);
    course->skipped |= !sent;
    return e;
}

static err compare_day(const struct comparison *c, const struct dated_meter *meter, int32_t day,
                       struct course *course)
{
    const struct dated_kind *kind = c->kind;
    const size_t events_before = c->import->row_count;
    json_t *old = NULL;
    json_t *planned = NULL;
    TRY(dated_value_on(meter, kind, kind->restores ? MEMBER_RECORDED : MEMBER_PLANNED, day, &old));
    json_auto_t *wanted = json_copy(old);
    err e = dated_value_on(meter, kind, MEMBER_PLANNED, day, &planned);
    if (!failed(e) && day >= course->first && day <= course->last) {
        e = apply_cells(c, meter, day, wanted);
    }
    if (!failed(e) && day > course->first && !json_equal(wanted, planned)) {
        e = drop_unused(c, meter, day, wanted);
    }
    const bool differs = !json_equal(wanted, planned);
    if (!failed(e) && differs) {
        e = send_value(c, meter, day, wanted, course);
    }
    if (!failed(e) && (differs ? c->import->row_count > events_before : day == course->first)) {
        describe(c, meter, day, old, wanted);
    }
    json_decref(old);
    json_decref(planned);
    return e;
}

/* ---- one meter ---- */

static void on_month(void *ctx, struct table_row *row)
{
    struct comparison *c = ctx;
    (void)map_put(&c->with_readings, bytes_text(field_text(row, "meter")), c);
}

static err has_readings(struct comparison *c, const char *meter, bool *ret)
{
    const struct table_scan scan = {
        c->import->law->programs[0], "monthly", NULL, ROWS_VISIBLE, on_month, c};
    if (!c->knows_readings) {
        TRY(member_list_read_all(c->import, &scan));
        c->knows_readings = true;
    }
    *ret = map_get(&c->with_readings, bytes_text(meter)) != NULL;
    return err_ok();
}

/* *ret_has: the meter's latest value is its own. *ret_listed: the cells would not change it. */
static err compare_latest(const struct comparison *c, const struct dated_meter *meter,
                          bool *ret_has, bool *ret_listed)
{
    json_t *latest = NULL;
    TRY(dated_value_on(meter, c->kind, MEMBER_RECORDED, CIVIL_DAY_MAX, &latest));
    json_auto_t *wanted = json_copy(latest);
    const err e = apply_cells(c, meter, CIVIL_DAY_MAX, wanted);
    *ret_has = has_own_text(c, latest);
    *ret_listed = json_equal(latest, wanted);
    json_decref(latest);
    return e;
}

static err choose_course(struct comparison *c, const struct dated_meter *meter, struct course *ret)
{
    bool has_value = false;
    bool is_latest = false;
    TRY(compare_latest(c, meter, &has_value, &is_latest));
    if (meter->since != NO_DAY) {
        /* The admission may have applied the cell later than the row's price, and rightly so. */
        const bool may_skip = c->kind->shared != NULL && is_latest;
        *ret = (struct course){.first = meter->since, .last = CIVIL_DAY_MAX, .may_skip = may_skip};
        return err_ok();
    }
    /* Readings decide too, so that a repeated import finishes an interrupted one. */
    bool has_begun = !meter->is_new;
    if (has_begun && !has_value && has_own_text(c, meter->cells)) {
        TRY(has_readings(c, meter->meter, &has_begun));
    }
    *ret = (struct course){.first = c->coming_month, .last = c->coming_month};
    if (!has_begun) {
        ret->first = civil_day_month(meter->first_day > c->founded ? meter->first_day : c->founded);
        if (ret->first < c->founded) {
            ret->first = c->founded;
        }
        if (ret->first > ret->last) {
            ret->last = ret->first;
        }
        ret->may_skip = true;
    } else if (has_value && is_latest) { /* it may begin later, as the meter does */
        ret->last = ret->first - 1;
    }
    return err_ok();
}

/* The next day on which a value may begin, or NO_DAY. */
static err find_next_day(const struct comparison *c, const struct dated_meter *meter,
                         const struct course *course, int32_t *day)
{
    json_t *rows = NULL;
    if (*day < c->coming_month) {
        *day = next_month(*day);
        return err_ok();
    }
    TRY(member_trial_rows(c->trial, MEMBER_PLANNED, &rows, "%s[\"%s\"]", c->kind->table,
                          meter->meter));
    int32_t next = course->first > *day ? course->first : NO_DAY;
    for (size_t i = 0; i < json_array_size(rows); i++) {
        const int32_t since = member_row_day(json_array_get(rows, i));
        if (since > *day && (next == NO_DAY || since < next)) {
            next = since;
        }
    }
    json_decref(rows);
    *day = next;
    return err_ok();
}

static err plan_meter(struct comparison *c, struct dated_meter *meter)
{
    struct course course;
    json_t *points = NULL;
    TRY(member_trial_rows(c->trial, MEMBER_RECORDED, &points, "point[\"%s\", \"%s\"]",
                          c->kind->of_producers ? "made" : "used", meter->meter));
    meter->is_new = json_array_size(points) == 0;
    json_decref(points);
    if (c->kind->check != NULL) {
        TRY(c->kind->check(meter, c->kind));
    }
    TRY(choose_course(c, meter, &course));
    int32_t day = course.first < c->coming_month ? course.first : c->coming_month;
    while (day != NO_DAY && !course.stopped) {
        TRY(compare_day(c, meter, day, &course));
        TRY(find_next_day(c, meter, &course, &day));
    }
    if (course.skipped && !course.stopped) {
        find_note(&c->import->findings, &meter->at, session_text(meter->number),
                  "this row's price or taxes do not apply to the earliest months, which can no "
                  "longer be changed; those are billed as recorded");
    }
    return err_ok();
}

/* ---- rows ---- */

static err plan_row(struct comparison *c, const struct import_row *row, const json_t *context)
{
    struct list_import *m = c->import;
    struct dated_meter meter = {
        .trial = c->trial,
        .at = row->at,
        .meter = member_list_party(m, row, "meter"),
        .owner = member_list_party(m, row, "owner"),
        .number = json_get_text_or_null(row->extra, "number"),
        .cells = json_object(),
        .since = member_list_day(m, row, json_object_get(row->extra, c->kind->since), NO_DAY),
        .first_day = member_list_day(m, row, json_object_get(row->args, "since"), NO_DAY)};
    if (meter.since != NO_DAY && meter.since < c->founded) {
        meter.since = c->founded;
    }
    c->kind->read_row(m, row, context, meter.cells);
    const bool is_stated = json_object_size(meter.cells) > 0;
    json_t *listed = json_pack("[oi]", meter.cells, is_stated ? meter.since : NO_DAY);
    const json_t *earlier = json_object_get(c->listed, meter.meter);
    if (earlier != NULL) {
        if (!json_equal(earlier, listed)) {
            find_fault(&m->findings, &row->at, session_text(meter.number),
                       "an earlier row of this meter has another price, schedule, tax or day; give "
                       "all its rows the latest values and the day from which they apply");
        }
        json_decref(listed);
        return err_ok();
    }
    json_object_set_new(c->listed, meter.meter, listed);
    if (!is_stated && !c->kind->restores) {
        return err_ok();
    }
    TRY(plan_meter(c, &meter));
    /* A list without these columns needs no more read permissions than its admissions do. */
    const bool has_shared =
        c->kind->shared != NULL && json_object_get(meter.cells, c->kind->shared) != NULL;
    return json_object_size(meter.cells) > (has_shared ? 1U : 0U)
               ? member_trial_check_complete(c->trial)
               : err_ok();
}

static err plan_rows(struct comparison *c, const json_t *context)
{
    struct list_import *m = c->import;
    int32_t today = 0;
    TRY(member_list_today(m, &today));
    TRY(member_list_first_day(m, &c->founded));
    c->coming_month = next_month(today - 1);
    if (c->coming_month < c->founded) {
        c->coming_month = c->founded;
    }
    for (size_t i = 0; i < m->row_count - m->derived; i++) {
        const struct import_row row = m->rows[i];
        if ((json_object_get(row.args, "price") != NULL) == c->kind->of_producers) {
            TRY(plan_row(c, &row, context));
        }
    }
    return err_ok();
}

err dated_values_plan(struct member_trial *t, const struct dated_kind *kind, const json_t *context,
                      json_t *changes)
{
    require(json_is_array(changes));
    struct comparison c = {
        .trial = t, .import = t->import, .kind = kind, .changes = changes, .listed = json_object()};
    const err e = plan_rows(&c, context);
    json_decref(c.listed);
    map_done(&c.with_readings);
    return e;
}
