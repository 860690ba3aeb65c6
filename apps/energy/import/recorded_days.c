#include "apps/energy/import/recorded_days.h"

#include <stdlib.h>
#include <string.h>

#include "apps/energy/import/intake.h"
#include "base/limits.h"
#include "base/mem.h"
#include "base/require.h"
#include "clients/core/rows.h"
#include "rules/model/civil.h"
#include "rules/model/program.h"
#include "rules/tools/contract_zone.h"

enum { DAY_ARENA_MAX = 64 << 20, KEY_BYTES_MAX = 1024, QUARTER_HOUR_S = 900 };

static const char REMEDY[] = "use that of the party that signs the readings";

typedef void row_handler(struct recorded_day *d, struct table_row *row);

/* ---- tables ---- */

static struct rows_query query_of(const struct recorded_day *d, const char *table)
{
    const struct rules_program *program = d->law->programs[0];
    return (struct rows_query){.request = {.contract = program->facts.contract,
                                           .place = bytes_text(table),
                                           .page_size = PAGE_SIZE_MAX},
                               .table = program_table(program, bytes_text(table)),
                               .view = ROWS_ALL,
                               .remedy = REMEDY};
}

/* For a table whose first key is the day. Earlier versions of the template may lack it. */
static err read_by_day(struct recorded_day *d, const char *table, row_handler *on_row)
{
    struct rows_query query = query_of(d, table);
    struct rows rows;
    char date[CIVIL_DATE_TEXT_MAX];
    if (query.table == NULL) {
        return err_ok();
    }
    civil_day_print(d->day, date);
    query.request.place = bytes_text(arena_printf(&d->arena, "%s[%s]", table, date));
    rows_open(&rows, d->law->session, &query);
    while (rows_next(&rows)) {
        on_row(d, &rows.row);
    }
    return rows_close(&rows);
}

/* The quarter-hour of a row's `start`, counted from the day's midnight. */
static size_t slot_of(const struct recorded_day *d, struct table_row *row)
{
    struct civil_time start;
    if (civil_time_parse(bytes_text(field_text(row, "start")), &start) != NUM_OK ||
        start.seconds < d->midnight_s) {
        field_reject(row, "start");
        return SIZE_MAX;
    }
    return (size_t)((start.seconds - d->midnight_s) / QUARTER_HOUR_S);
}

/* Opens a table whose first key is `start` at the day's midnight. A page token is the key with
 * which the page begins (query.proto). */
static err open_at_midnight(struct recorded_day *d, const char *table, uint32_t page_size,
                            struct rows *ret)
{
    struct session *session = d->law->session;
    struct rows_query query = query_of(d, table);
    char time[CIVIL_TIME_TEXT_MAX];
    struct buf token;
    size_t index = 0;
    civil_time_print((struct civil_time){.seconds = d->midnight_s}, time);
    buf_init_in(&token, &d->arena, KEY_BYTES_MAX);
    TRY(rules_row_prefix(d->law->programs[0],
                         bytes_text(arena_printf(&d->arena, "%s[%s]", table, time)), &token, &index,
                         &session->why));
    query.request.page_token = buf_bytes(&token);
    query.request.page_size = page_size;
    rows_open(ret, session, &query);
    return err_ok();
}

/* ---- the day's state ---- */

static err find_midnight(struct recorded_day *d)
{
    const struct civil_zone zone = contract_zone(d->law->programs[0]);
    struct civil_time begin;
    struct civil_time end;
    if (civil_day_midnight(d->day, zone, &begin) != NUM_OK ||
        civil_day_midnight(d->day + 1, zone, &end) != NUM_OK) {
        return err_fail(&d->law->session->why, ERR_INVALID,
                        "the time zone of %s has no rules for this day", d->law->name);
    }
    d->midnight_s = begin.seconds;
    d->slot_count = (size_t)((end.seconds - begin.seconds) / QUARTER_HOUR_S);
    require(d->slot_count <= CURVE_SLOTS_MAX);
    return err_ok();
}

static void on_recorded(struct recorded_day *d, struct table_row *row)
{
    d->has_curves = true;
    d->events = field_int(row, "events");
}

static void on_allocated(struct recorded_day *d, struct table_row *row)
{
    d->is_allocated = true;
}

static void on_unsettled(struct recorded_day *d, struct table_row *row)
{
    d->is_unsettled = true;
    d->is_collecting = strcmp(field_text(row, "stage"), "collect") == 0;
}

err recorded_day_open_empty(struct law *law, int32_t day, struct recorded_day *ret)
{
    require(law->count > 0);
    *ret = (struct recorded_day){.day = day, .law = law};
    arena_init(&ret->arena, DAY_ARENA_MAX);
    return find_midnight(ret);
}

err recorded_day_open(struct law *law, int32_t day, struct recorded_day *ret)
{
    struct rows intervals;
    TRY(recorded_day_open_empty(law, day, ret));
    TRY(read_by_day(ret, "recorded", on_recorded));
    TRY(read_by_day(ret, "allocated", on_allocated));
    TRY(read_by_day(ret, "unsettled", on_unsettled));
    TRY(open_at_midnight(ret, "interval", 1, &intervals));
    ret->has_quarter_hours =
        rows_next(&intervals) && slot_of(ret, &intervals.row) < ret->slot_count;
    return rows_close(&intervals);
}

/* ---- meters ---- */

/* Adds the row's meter, without readings, unless the day has it. */
static struct recorded_meter *meter_of(struct recorded_day *d, struct table_row *row)
{
    const struct bytes name = bytes_text(field_text(row, "meter"));
    struct recorded_meter *meter = map_get(&d->by_name, name);
    if (meter != NULL) {
        return meter;
    }
    meter = arena_new(&d->arena, 1, sizeof *meter);
    *meter = (struct recorded_meter){.name = arena_text(&d->arena, name),
                                     .produces = strcmp(field_text(row, "side"), "made") == 0,
                                     .table = RECORDED_IN_READING};
    curve_parse("", meter->slots);
    (void)map_put(&d->by_name, name, meter);
    d->meters = mem_resize(d->meters, d->meter_count + 1, sizeof(struct recorded_meter *));
    d->meters[d->meter_count++] = meter;
    return meter;
}

static void on_curve(struct recorded_day *d, struct table_row *row)
{
    struct recorded_meter *meter = meter_of(d, row);
    meter->table = RECORDED_IN_CURVE;
    curve_parse(field_text(row, "values"), meter->slots);
}

static int64_t mwh_at(struct table_row *row, const char *list, size_t slot)
{
    const json_t *item = json_array_get(json_object_get(row->fields, list), slot);
    if (!json_is_integer(item) || json_integer_value(item) > CURVE_MWH_MAX) {
        field_reject(row, list);
    }
    return json_integer_value(item);
}

static void on_day_curve(struct recorded_day *d, struct table_row *row)
{
    struct recorded_meter *meter = meter_of(d, row);
    const json_t *marks = json_object_get(row->fields, "substitutes");
    meter->table = RECORDED_IN_DAY_CURVE;
    for (size_t slot = 0; slot < d->slot_count; slot++) {
        const int64_t energy = mwh_at(row, "energy", slot);
        if (energy >= 0) {
            meter->slots[slot] = (struct curve_slot){energy, mwh_at(row, "local", slot)};
            meter->substitutes[slot] = json_is_true(json_array_get(marks, slot));
        }
    }
}

static err read_quarter_hours(struct recorded_day *d)
{
    struct rows rows;
    TRY(open_at_midnight(d, "reading", PAGE_SIZE_MAX, &rows));
    while (rows_next(&rows)) {
        const size_t slot = slot_of(d, &rows.row);
        if (slot >= d->slot_count) {
            break;
        }
        struct recorded_meter *meter = meter_of(d, &rows.row);
        if (!d->is_allocated || meter->table == RECORDED_IN_READING) {
            meter->slots[slot] = (struct curve_slot){field_quantity(&rows.row, "energy"),
                                                     field_quantity(&rows.row, "local")};
            meter->substitutes[slot] = field_true(&rows.row, INTAKE_MARK);
        }
    }
    return rows_close(&rows);
}

static int compare_meters(const void *a, const void *b)
{
    const struct recorded_meter *const *x = a;
    const struct recorded_meter *const *y = b;
    return strcmp((*x)->name, (*y)->name);
}

err recorded_day_read_meters(struct recorded_day *d)
{
    require(d->law != NULL);
    require(d->meter_count == 0);
    if (d->has_curves) {
        TRY(read_by_day(d, "day_curve", on_day_curve));
    }
    TRY(read_by_day(d, "curve", on_curve));
    if (d->has_quarter_hours) {
        TRY(read_quarter_hours(d));
    }
    if (d->meter_count > 0) {
        qsort(d->meters, d->meter_count, sizeof(struct recorded_meter *), compare_meters);
    }
    return err_ok();
}

const struct recorded_meter *recorded_day_find(const struct recorded_day *d, const char *name)
{
    return map_get(&d->by_name, bytes_text(name));
}

bool recorded_meter_equal(const struct recorded_meter *a, const struct recorded_meter *b)
{
    if (b != NULL) {
        return memcmp(a->slots, b->slots, sizeof a->slots) == 0 &&
               memcmp(a->substitutes, b->substitutes, sizeof a->substitutes) == 0;
    }
    size_t gaps = 0;
    while (gaps < CURVE_SLOTS_MAX && a->slots[gaps].energy == CURVE_NONE) {
        gaps++;
    }
    return gaps == CURVE_SLOTS_MAX;
}

void recorded_day_done(struct recorded_day *d)
{
    free(d->meters);
    map_done(&d->by_name);
    arena_done(&d->arena);
    *d = (struct recorded_day){0};
}
