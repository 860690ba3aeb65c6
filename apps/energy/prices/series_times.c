/* The intervals of a price series. Nothing is filled in: a missing row leaves a hole. */
#include <stdlib.h>

#include "apps/energy/meter/clock.h"
#include "apps/energy/prices/series.h"

enum { HOUR_S = 3600, DAY_S = 86400 };

static struct place place_of(const struct series *s, const struct series_row *row)
{
    return (struct place){.file = s->list->path, .line = row->line};
}

static int compare(int64_t a, int64_t b)
{
    return (a > b) - (a < b);
}

/* ---- numbered periods ---- */

static int by_number(const void *left, const void *right)
{
    const struct series_row *a = left;
    const struct series_row *b = right;
    if (a->shown.s != b->shown.s) {
        return compare(a->shown.s, b->shown.s);
    }
    return a->number != b->number ? compare(a->number, b->number)
                                  : compare((int64_t)a->line, (int64_t)b->line);
}

/* Numbers count from 0 or 1. When the clock changes, some files count on, and others skip or
 * repeat the numbers of that hour. */
static bool is_whole_day(const struct series_row *rows, size_t count, int64_t day_s)
{
    const int64_t step_s = day_s / (int64_t)count;
    const int32_t first = rows[0].number;
    if (day_s % (int64_t)count != 0 || !series_is_step(step_s) || first > 1) {
        return false;
    }
    int64_t irregular = 0; /* numbers that are skipped, or less those that are repeated */
    for (size_t i = 1; i < count; i++) {
        const int32_t more = rows[i].number - rows[i - 1].number - 1;
        const bool is_at_night = (rows[i - 1].number - first) * step_s < (int64_t)4 * HOUR_S;
        if (more != 0 && (!is_at_night || (more > 0) != (day_s < DAY_S) || day_s == DAY_S)) {
            return false;
        }
        irregular += more;
    }
    /* Sorted by number, the two halves of a repeated hour are apart only if it has one period. */
    return irregular == 0 || (irregular * step_s == DAY_S - day_s && irregular >= -1);
}

bool series_place_numbered(struct series *s)
{
    int64_t step_s = s->options->step_s;
    qsort(s->rows, s->count, sizeof *s->rows, by_number);
    for (size_t first = 0, end = 0; first < s->count; first = end) {
        struct series_row *rows = &s->rows[first];
        while (end < s->count && s->rows[end].shown.s == rows->shown.s) {
            end++;
        }
        const struct local_day day = local_day_of(s->zone, (int32_t)(rows->shown.s / DAY_S));
        const int64_t day_s = (int64_t)day.slot_count * SCHEDULE_SLOT_S;
        const int64_t count = (int64_t)(end - first);
        if (!is_whole_day(rows, end - first, day_s) || (step_s != 0 && step_s * count != day_s)) {
            char date[CIVIL_DATE_TEXT_MAX];
            const struct place at = place_of(s, rows);
            find_fault(s->list->findings, &at, bytes_of(date, civil_day_print(day.day, date)),
                       "this day of %lld hours has %lld prices; with numbered periods, each day "
                       "needs all of them once, and all days the same interval",
                       (long long)(day_s / HOUR_S), (long long)count);
            return false;
        }
        step_s = day_s / count;
        for (int64_t i = 0; i < count; i++) {
            rows[i].start_s = day.midnight_s + (i * step_s);
            rows[i].length_s = step_s;
        }
    }
    return true;
}

/* ---- timestamps ---- */

/* Whole days run from 00:00 to 23:00 if times are starts, and from 01:00 to 24:00 if they are
 * ends. Times in UTC may fill local days or those of UTC, and then both must agree. */
static bool find_stamped(struct series *s, const struct clock_rows *clock, bool is_local)
{
    const int64_t step_s = s->options->step_s != 0 ? s->options->step_s : clock_common_step(clock);
    uint64_t starts[2] = {0};
    uint64_t ends[2] = {0};
    if (step_s > 0) {
        clock_days(clock, step_s, is_local ? s->zone : s->community_zone, is_local, &starts[0],
                   &ends[0]);
    }
    if (step_s > 0 && !is_local) {
        clock_days(clock, step_s, (struct civil_zone){0}, false, &starts[1], &ends[1]);
    }
    const bool are_starts = starts[0] > ends[0] || starts[1] > ends[1];
    const bool are_ends = ends[0] > starts[0] || ends[1] > starts[1];
    if (are_starts == are_ends) {
        find_fault(s->list->findings, LIST_AT(s->list, &s->list->header), bytes_of(NULL, 0),
                   "these times may be the start or the end of each interval; give --stamped start "
                   "or --stamped end");
        findings_suggest(s->list->findings, "stamped", NULL);
        return false;
    }
    s->stamped = are_ends ? METER_STAMPED_END : METER_STAMPED_START;
    return true;
}

static bool find_instant(const struct series *s, struct clock_rows *clock, struct series_row *row)
{
    const bool ends = s->stamped == METER_STAMPED_END;
    const struct place at = place_of(s, row);
    row->start_s = row->shown.s;
    if (!row->shown.absolute && !clock_instant(clock, row->shown.s, ends, s->zone, &row->start_s)) {
        find_fault(s->list->findings, &at, bytes_of(NULL, 0),
                   "the clock skipped this time; if the file's clock never changes, give its "
                   "offset, such as --zone +01:00");
        findings_suggest(s->list->findings, "zone", NULL);
        return false;
    }
    return true;
}

/* Leaves the instant of each row's timestamp in `start_s`. */
static bool find_instants(struct series *s, struct clock_rows *clock)
{
    bool is_local = false;
    int64_t hour_s = 0;
    for (size_t i = 0; i < s->count; i++) {
        is_local |= !s->rows[i].shown.absolute;
    }
    for (const struct series_row *row = s->rows; row < s->rows + s->count; row++) {
        if (row->shown.absolute != is_local) {
            clock_see(clock, row->shown.s, is_local, s->zone);
        }
    }
    if (s->stamped == METER_STAMPED_ASK && !find_stamped(s, clock, is_local)) {
        return false;
    }
    if (!clock_settle(clock, s->stamped == METER_STAMPED_END, &hour_s)) {
        char date[CIVIL_DATE_TEXT_MAX];
        find_fault(s->list->findings, &(struct place){.file = s->list->path},
                   bytes_of(date, civil_day_print((int32_t)(hour_s / DAY_S), date)),
                   "the clock went back that night, and the file does not show each price of the "
                   "repeated hour; write offsets such as +02:00, or give --zone +01:00 if its "
                   "clock never changes");
        findings_suggest(s->list->findings, "zone", NULL);
        return false;
    }
    for (size_t i = 0; i < s->count; i++) {
        if (!find_instant(s, clock, &s->rows[i])) {
            return false;
        }
    }
    return true;
}

static int by_start(const void *left, const void *right)
{
    const struct series_row *a = left;
    const struct series_row *b = right;
    return a->start_s != b->start_s ? compare(a->start_s, b->start_s)
                                    : compare((int64_t)a->line, (int64_t)b->line);
}

/* The least distance between the rows; 0 if they have none. */
static int64_t least_distance(const struct series_row *rows, size_t count)
{
    int64_t least = 0;
    for (size_t i = 1; i < count; i++) {
        const int64_t distance = rows[i].start_s - rows[i - 1].start_s;
        if (distance > 0 && (least == 0 || distance < least)) {
            least = distance;
        }
    }
    return least;
}

static bool set_lengths(const struct series *s, struct series_row *rows, size_t count,
                        int64_t step_s)
{
    for (struct series_row *row = rows; row < rows + count; row++) {
        if (row->length_s == 0) {
            row->length_s = step_s;
        }
        if (!series_is_step(row->length_s)) {
            const struct place at = place_of(s, row);
            find_fault(s->list->findings, &at, bytes_of(NULL, 0),
                       "the rows of this day are not 15, 30 or 60 minutes apart; if the file has "
                       "only some intervals, give their length with --step");
            findings_suggest(s->list->findings, "step", NULL);
            return false;
        }
    }
    return true;
}

/* Each day has its own step, since markets have changed from hours to quarter-hours. */
static bool find_lengths(struct series *s)
{
    const int64_t ends = s->stamped == METER_STAMPED_END;
    const int64_t file_step_s = least_distance(s->rows, s->count);
    for (size_t first = 0, end = 0; first < s->count; first = end) {
        const int32_t day = local_day_at(s->community_zone, s->rows[first].start_s - ends);
        while (end < s->count &&
               local_day_at(s->community_zone, s->rows[end].start_s - ends) == day) {
            end++;
        }
        int64_t step_s = least_distance(&s->rows[first], end - first);
        if (step_s == 0) {
            step_s = file_step_s;
        }
        if (!set_lengths(s, &s->rows[first], end - first,
                         s->options->step_s != 0 ? s->options->step_s : step_s)) {
            return false;
        }
    }
    for (size_t i = 0; i < s->count; i++) {
        s->rows[i].start_s -= ends * s->rows[i].length_s;
    }
    return true;
}

bool series_place_stamped(struct series *s)
{
    struct clock_rows clock = {0};
    const bool found = find_instants(s, &clock);
    clock_done(&clock);
    if (found) {
        qsort(s->rows, s->count, sizeof *s->rows, by_start);
    }
    return found && find_lengths(s);
}
