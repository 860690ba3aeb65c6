/* Decides which row of a calendar applies in each quarter-hour.
 *
 * Of the rows that match, one gives way to another only where the author's intent is beyond doubt:
 *
 *   - a row without dates gives way to one with dates;
 *   - a row without hours is the "otherwise" of its weekdays and months. It gives way to a row that
 *     stays within them, and has hours or fewer days.
 *
 * The remaining rows must agree. So "Sat-Sun" beside "07:00-22:00" is an overlap. */
#include <string.h>

#include "apps/energy/prices/calendar.h"

enum { DAY_ROWS_MAX = 200 }; /* one for each quarter-hour, twice */

/* The rows of one schedule that may apply on a day. */
struct day_rows {
    struct schedules *to;
    struct local_day local;
    const struct calendar_row *rows[DAY_ROWS_MAX];
    size_t count;
    const struct calendar_row *general; /* valid, and without dates: the day must be complete */
};

static bool has_date(const struct calendar_row *row, int32_t day)
{
    for (const struct day_span *span = row->dates; span != NULL; span = span->next) {
        if (day >= span->first && day <= span->last) {
            return true;
        }
    }
    return row->dates == NULL;
}

static bool crosses_midnight(const struct calendar_row *row)
{
    return row->has_hours && row->from_minute >= row->to_minute;
}

static bool has_day(const struct calendar_row *row, int32_t day)
{
    return (row->weekdays >> (civil_day_weekday(day) - 1) & 1) != 0 &&
           (row->months >> (civil_day_split(day).month - 1) & 1) != 0 &&
           (has_date(row, day) || (crosses_midnight(row) && has_date(row, day - 1)));
}

/* A date's night lasts into the next morning, as that of a Tempo day does. */
static bool has_minute(const struct calendar_row *row, int32_t day, int32_t minute)
{
    if (crosses_midnight(row)) {
        return minute >= row->from_minute ? has_date(row, day)
                                          : minute < row->to_minute && has_date(row, day - 1);
    }
    return !row->has_hours || (minute >= row->from_minute && minute < row->to_minute);
}

static bool gives_way(const struct calendar_row *row, const struct calendar_row *to)
{
    if ((row->dates == NULL) != (to->dates == NULL)) {
        return row->dates == NULL;
    }
    const bool is_within = (to->weekdays & ~row->weekdays) == 0 && (to->months & ~row->months) == 0;
    const bool has_same_days = to->weekdays == row->weekdays && to->months == row->months;
    return !row->has_hours && is_within && (to->has_hours || !has_same_days);
}

static struct bytes time_text(const struct day_rows *d, size_t slot)
{
    static const char *const WEEKDAYS[] = {"Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun"};
    char date[CIVIL_DATE_TEXT_MAX];
    char clock[SCHEDULE_CLOCK_TEXT_SIZE];
    civil_day_print(d->local.day, date);
    return bytes_text(arena_printf(d->to->arena, "%s %s %s",
                                   WEEKDAYS[civil_day_weekday(d->local.day) - 1], date,
                                   local_day_clock(d->to->zone, &d->local, slot, clock)));
}

/* Sets NULL if no row matches. False after an overlap. */
static bool choose_row(const struct day_rows *d, size_t slot, const struct calendar_row **ret)
{
    const int32_t minute = local_day_minute(d->to->zone, &d->local, slot);
    const struct calendar_row *matching[DAY_ROWS_MAX];
    size_t count = 0;
    for (size_t i = 0; i < d->count; i++) {
        if (has_minute(d->rows[i], d->local.day, minute)) {
            matching[count++] = d->rows[i];
        }
    }
    *ret = NULL;
    for (size_t i = 0; i < count; i++) {
        bool applies = true;
        for (size_t k = 0; k < count && applies; k++) {
            applies = !gives_way(matching[i], matching[k]);
        }
        if (applies && *ret != NULL && !price_slots_equal((*ret)->slot, matching[i]->slot)) {
            find_fault(d->to->findings, &matching[i]->at, time_text(d, slot),
                       "this row and line %llu of %s both apply at this time; change the hours, "
                       "days or validity of one",
                       (unsigned long long)(*ret)->at.line, (*ret)->at.file);
            return false;
        }
        if (applies && *ret == NULL) {
            *ret = matching[i];
        }
    }
    return true;
}

static bool expand_day(const struct day_rows *d)
{
    const struct calendar_row *before = d->general;
    for (size_t slot = 0; slot < d->local.slot_count && (d->count > 0 || before != NULL); slot++) {
        const struct calendar_row *row = NULL;
        if (!choose_row(d, slot, &row)) {
            return false;
        }
        if (row == NULL && d->general != NULL) {
            find_fault(d->to->findings, &before->at, time_text(d, slot),
                       "no row of the schedule '%s' applies at this time; extend one, or add a row "
                       "without hours for all other times",
                       before->schedule);
            return false;
        }
        if (row == NULL) {
            continue;
        }
        const struct stated_price price = {.at = row->at,
                                           .schedule = row->schedule,
                                           .start_s = d->local.midnight_s +
                                                      ((int64_t)slot * SCHEDULE_SLOT_S),
                                           .slot = row->slot};
        if (!schedules_set(d->to, &price)) {
            return false;
        }
        before = row;
    }
    return true;
}

/* `first` is the schedule's first row. */
static bool find_rows(const struct calendar_row *first, struct day_rows *d)
{
    const int32_t day = d->local.day;
    for (const struct calendar_row *row = first; row != NULL; row = row->next) {
        if (day < row->valid_from || day > row->valid_until ||
            strcmp(row->schedule, first->schedule) != 0) {
            continue;
        }
        if (d->general == NULL && row->dates == NULL) {
            d->general = row;
        }
        if (!has_day(row, day)) {
            continue;
        }
        if (d->count == DAY_ROWS_MAX) {
            find_fault(d->to->findings, &row->at, time_text(d, 0),
                       "more than %d rows apply on this day; remove the repeated ones",
                       DAY_ROWS_MAX);
            return false;
        }
        d->rows[d->count++] = row;
    }
    return true;
}

static void expand_schedule(const struct calendar_row *first_row, int32_t first, int32_t last,
                            struct schedules *to)
{
    for (int32_t day = first; day <= last; day++) {
        struct day_rows d = {.to = to, .local = local_day_of(to->zone, day)};
        if (!find_rows(first_row, &d) || !expand_day(&d)) {
            return;
        }
    }
}

void calendar_expand(const struct calendar *c, int32_t first, int32_t last, struct schedules *to)
{
    const char *names[SCHEDULES_MAX];
    size_t count = 0;
    for (const struct calendar_row *row = c->first; row != NULL; row = row->next) {
        size_t i = 0;
        while (i < count && strcmp(names[i], row->schedule) != 0) {
            i++;
        }
        if (i == SCHEDULES_MAX) {
            find_fault(to->findings, &row->at, bytes_text(row->schedule),
                       "one import takes at most %d schedules; split the files", SCHEDULES_MAX);
            return;
        }
        if (i == count) {
            names[count++] = row->schedule;
            expand_schedule(row, first, last, to);
        }
    }
}
