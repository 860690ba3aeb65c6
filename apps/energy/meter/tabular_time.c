/* From the times that rows show to the instants at which slots begin. */
#include <stdio.h>
#include <stdlib.h>

#include "apps/energy/meter/tabular.h"
#include "apps/formats/table/moment.h"
#include "base/require.h"

enum { DAY_S = 86400, HOUR_S = 3600, CLOCKS_ASKED = 64, ROWS_SURE = 8 };

/* ---- reading ---- */

static bool usual_step(int64_t step_s)
{
    return take_is_slot_step(step_s) || take_is_short_step(step_s);
}

/* "3", "03:00", "3:00:00", "3.0": the number of an hour, or -1. */
static int64_t hour_number(struct bytes text)
{
    struct decimal d;
    int64_t hour;
    bool rounded = false;
    for (int i = 0; i < 2 && text.size > 3 &&
                    bytes_equal(bytes_of(text.data + text.size - 3, 3), bytes_text(":00"));
         i++) {
        text.size -= 3;
    }
    bool good = decimal_parse(text, &d) && !d.negative && decimal_to_mwh(d, 1, &hour, &rounded);
    return good && !rounded && hour <= 25 ? hour : -1;
}

static bool with_colon(struct bytes text)
{
    return memchr(text.data, ':', text.size) != NULL;
}

bool tabular_moment(const struct tabular *s, const struct row *row, int32_t minute,
                    struct moment *ret)
{
    const struct layout *l = s->layout;
    struct moment date;
    struct moment time;
    if (l->date >= row->count || row->cells[l->date].text.size == 0 ||
        !moment_parse(&row->cells[l->date], s->dates, s->table->date1904, &date) || !date.date) {
        return false;
    }
    if (minute >= 0) {
        *ret =
            (struct moment){.s = date.s - date.s % DAY_S + minute * 60, .date = true, .time = true};
        return true;
    }
    if (l->hours) {
        int64_t hour = hour_number(row_text(row, l->time));
        *ret = (struct moment){
            .s = date.s - date.s % DAY_S + hour * HOUR_S, .date = true, .time = hour >= 0};
        return hour >= 0;
    }
    if (l->time == l->date) {
        *ret = date;
        return true;
    }
    if (l->time >= row->count ||
        !moment_parse(&row->cells[l->time], s->dates, s->table->date1904, &time) || !time.time) {
        return false;
    }
    *ret = time.date ? time : moment_join(date, time);
    ret->s += s->ends && s->closes && !time.date && time.s == 0 ? DAY_S : 0;
    return true;
}

/* i-DE says beside each time whether it is summer time. */
static void apply_summer(const struct tabular *s, const struct row *row, struct moment *m)
{
    struct bytes flag = row_text(row, s->layout->summer);
    if (flag.size == 1 && (flag.data[0] == '0' || flag.data[0] == '1') && !m->absolute) {
        m->s -= s->zone.offset_s + (flag.data[0] == '1' ? HOUR_S : 0);
        m->absolute = true;
    }
}

/* ---- numbered hours ---- */

/* Hours of a local day: 24, or 23 or 25 when the clock changes. */
static int64_t day_hours(const struct tabular *s, int64_t day_s, int64_t *ret_begin_s)
{
    int64_t end_s;
    (void)zone_instant(s->zone, day_s, ret_begin_s);
    (void)zone_instant(s->zone, day_s + DAY_S, &end_s);
    return (end_s - *ret_begin_s) / HOUR_S;
}

/* Hours are counted from midnight, 23 in March and 25 in October. Some files show the clock's hours
 * instead: in March up to 24 without the third, in October one of them twice. */
static bool spring_by_clock(const struct tabular *s)
{
    bool third_left_out = (s->spring & 0x1c) == 0x14; /* 2 and 4, and no 3 */
    return (s->spring >> 24 & 1) != 0 || third_left_out;
}

static bool autumn_by_clock(const struct tabular *s)
{
    return (s->autumn >> 25 & 1) == 0 && (s->autumn_twice || s->colon);
}

static void see_hour(struct tabular *s, struct series *series, const struct row *row,
                     const struct moment *m)
{
    struct bytes text = row_text(row, s->layout->time);
    int64_t hour = hour_number(text);
    int64_t begin_s;
    int64_t hours = day_hours(s, m->s - hour * HOUR_S, &begin_s);
    uint32_t bit = hour < 32 ? UINT32_C(1) << hour : 0;
    s->colon = s->colon || with_colon(text);
    s->spring |= hours == 23 ? bit : 0;
    s->autumn |= hours == 25 ? bit : 0;
    s->autumn_twice = s->autumn_twice || (hours == 25 && clock_has(&series->clock, m->s));
    clock_see(&series->clock, m->s, hours == 25, s->zone);
}

/* ---- the first pass ---- */

void tabular_see_time(struct tabular *s, struct series *series, const struct row *row,
                      int32_t minute)
{
    struct moment m;
    if (!tabular_moment(s, row, minute, &m)) {
        return;
    }
    if (s->layout->hours) {
        s->local = true;
        see_hour(s, series, row, &m);
        return;
    }
    apply_summer(s, row, &m);
    if (s->layout->time != s->layout->date && minute < 0 && m.s % DAY_S == 0) {
        s->closes = s->closes || usual_step(m.s + DAY_S - series->clock.last_s);
    }
    s->fractions += m.time && !m.whole;
    s->local = s->local || !m.absolute;
    clock_see(&series->clock, m.s, !m.absolute, s->zone);
}

static bool see_order(void *ctx, const struct row *row)
{
    struct tabular *s = ctx;
    if (row->line <= s->layout->line || s->layout->date >= row->count) {
        return true;
    }
    struct bytes text = row->cells[s->layout->date].text;
    s->dates = moment_order(text);
    s->doubtful = s->doubtful || moment_doubtful(text);
    return s->dates == METER_DATES_ASK;
}

void tabular_settle_dates(struct tabular *s)
{
    const struct meter_options *o = s->take->options;
    const struct layout *l = s->layout;
    const char *usual = o->usual_zone == NULL ? "CET" : o->usual_zone;
    s->zone_name = o->zone != NULL ? o->zone : l->zone != NULL ? l->zone : usual;
    bool known = zone_find(s->zone_name, &s->zone);
    require(known); /* meter_options_check, and our own names */
    s->dates = o->dates;
    if (s->dates != METER_DATES_ASK || !l->plain || l->foreign) {
        return;
    }
    table_each(s->table, &s->quiet, see_order, s);
    if (s->dates == METER_DATES_ASK && s->doubtful) {
        struct place at = {
            .file = s->table->source->name, .sheet = s->table->sheet, .line = l->line + 1};
        find_fault(s->take->findings, &at, bytes_of(NULL, 0),
                   "is the day or the month first in dates like 04/11/2025? Every date fits both; "
                   "give --dates dmy or --dates mdy");
        findings_suggest(s->take->findings, "dates", NULL);
        s->dry = true;
    }
}

/* ---- what all rows tell together ---- */

static void ask_twice(struct tabular *s, int64_t hour_s)
{
    int32_t day = (int32_t)(hour_s / DAY_S);
    char text[CIVIL_DATE_TEXT_MAX];
    struct place at = {.file = s->table->source->name, .sheet = s->table->sheet};
    civil_day_print(day, text);
    find_fault(s->take->findings, &at, bytes_text(text),
               "the clock went back that night, so the hour from %02d:00 was there twice, and the "
               "file does not show which rows are of which: save it with offsets (+02:00, +01:00), "
               "or if its clock never changes, give that: --zone +01:00",
               (int)(hour_s % DAY_S / HOUR_S));
    findings_suggest(s->take->findings, "zone", NULL);
    s->dry = true;
}

/* Whole days tell whether times are starts or ends: 00:00 to 23:45, or 00:15 to 00:00. */
static void ask_days(struct tabular *s)
{
    struct layout *l = s->layout;
    uint64_t starts = 0;
    uint64_t ends = 0;
    struct place at = {.file = s->table->source->name, .sheet = s->table->sheet, .line = l->line};
    for (size_t i = 0; i < s->series_count && i < CLOCKS_ASKED; i++) {
        struct clock_rows *c = &s->series[i].clock;
        int64_t step = clock_step(c, c->last_s, false);
        if (step > 0) {
            clock_days(c, step, s->zone, s->local, &starts, &ends);
        }
        if (step > 0 && starts == ends && !s->local) { /* days of UTC */
            clock_days(c, step, s->zone, true, &starts, &ends);
        }
    }
    if (l->stamped == COLUMN_TIME && starts == ends) {
        find_fault(s->take->findings, &at, bytes_of(NULL, 0),
                   "are these times the start or the end of each step? No complete day shows "
                   "which; give --stamped start or --stamped end");
        findings_suggest(s->take->findings, "stamped", NULL);
        s->dry = true;
    } else if (l->stamped == COLUMN_START && l->own && ends > starts) {
        find_fault(s->take->findings, &at, bytes_of(NULL, 0),
                   "ts is the start of a quarter-hour, and these days run from 00:15 to 00:00, as "
                   "ends do: give --stamped end, or --stamped start if it is right so");
        findings_suggest(s->take->findings, "stamped", NULL);
        s->dry = true;
    }
    if (l->stamped == COLUMN_TIME && ends > starts) {
        l->stamped = COLUMN_END;
    }
}

/* How far all rows are from each other, if that is no step of readings, or not the format's; else
 * 0. In March one distance is longer. */
static int64_t wrong_step(const struct layout *l, const struct clock_rows *c)
{
    const int64_t short_step = clock_short_step(c);
    int64_t apart = short_step > 0 ? short_step : clock_apart(c);
    if (apart == 0 && l->step_s > 0 && c->forward + c->backward >= ROWS_SURE) {
        int64_t common = clock_common_step(c);
        apart = common > l->step_s ? common : 0;
    }
    bool good = l->step_s > 0 ? apart == l->step_s : usual_step(apart);
    return good ? 0 : apart;
}

/* Rows two hours or a day apart are sums and no readings, whatever their unit. */
static void ask_sums(struct tabular *s)
{
    struct place at = {
        .file = s->table->source->name, .sheet = s->table->sheet, .line = s->layout->line + 1};
    for (size_t i = 0; i < s->series_count && i < CLOCKS_ASKED; i++) {
        int64_t apart = wrong_step(s->layout, &s->series[i].clock);
        if (apart != 0) {
            find_fault(s->take->findings, &at, bytes_of(NULL, 0),
                       "all rows are %lld minutes apart, and %s: ask for the values of each "
                       "quarter-hour or hour; if only some of them are here, give --step 15, 30 or "
                       "60",
                       (long long)(apart / 60),
                       s->layout->step_s == METER_QUARTER_S ? "this format has quarter-hours"
                       : s->layout->step_s > 0
                           ? "the file states another step"
                           : "readings have steps of 1, 3, 5, 10, 15, 30 or 60");
            findings_suggest(s->take->findings, "step", NULL);
            s->dry = true;
            return;
        }
    }
}

void tabular_settle_clocks(struct tabular *s)
{
    struct layout *l = s->layout;
    enum meter_stamped given = s->take->options->stamped;
    if (s->closes && l->stamped == COLUMN_TIME) {
        l->stamped = COLUMN_END;
    }
    if (given != METER_STAMPED_ASK) {
        l->stamped = given == METER_STAMPED_END ? COLUMN_END : COLUMN_START;
    } else if (l->plain && (l->stamped == COLUMN_TIME || l->own)) {
        ask_days(s);
    }
    s->ends = l->stamped == COLUMN_END;
    if (!l->hours && s->take->options->step_s == 0) {
        ask_sums(s);
    }
    for (size_t i = 0; i < s->series_count; i++) {
        const int64_t short_step = clock_short_step(&s->series[i].clock);
        s->series[i].step_s = short_step > 0 ? short_step : clock_common_step(&s->series[i].clock);
        s->series[i].is_regular = clock_is_regular(&s->series[i].clock, s->series[i].step_s);
    }
    for (size_t i = 0; i < s->series_count; i++) {
        int64_t hour_s;
        bool counted = l->hours && !autumn_by_clock(s);
        if (!clock_settle(&s->series[i].clock, s->ends, &hour_s) && !counted) {
            ask_twice(s, hour_s);
            return;
        }
    }
}

/* ---- the second pass ---- */

static enum slot_end bad_time(struct tabular *s, const struct row *row, uint32_t column,
                              const char *what)
{
    struct place at = tabular_place(s, row, column);
    find_fault(s->take->findings, &at, row_text(row, column), "%s", what);
    return SLOT_BAD;
}

static enum slot_end instant_of(struct tabular *s, struct series *series, int64_t local_s,
                                int64_t *ret_s)
{
    return clock_instant(&series->clock, local_s, s->ends, s->zone, ret_s) ? SLOT_GOOD
                                                                           : SLOT_UNREAL;
}

static enum slot_end hour_slot(struct tabular *s, struct series *series, const struct row *row,
                               const struct moment *m, struct slot_time *ret)
{
    struct bytes text = row_text(row, s->layout->time);
    int64_t hour = hour_number(text);
    int64_t begin_s;
    int64_t hours = day_hours(s, m->s - hour * HOUR_S, &begin_s);
    bool by_clock = hours == 23 ? spring_by_clock(s) : hours == 25 && autumn_by_clock(s);
    if (hour > (by_clock ? 24 : hours) || (hour == 0 && !with_colon(text))) {
        return bad_time(s, row, s->layout->time,
                        "that day has no such hour: hours are numbered from 1 by their ends");
    }
    ret->step_s = HOUR_S;
    if (by_clock && hours == 25) {
        enum slot_end end = instant_of(s, series, m->s, &ret->start_s);
        ret->start_s -= HOUR_S;
        return end;
    }
    ret->start_s = begin_s + (hour - (by_clock && hour > 2 ? 2 : 1)) * HOUR_S;
    return by_clock && hour == 3 ? SLOT_UNREAL : SLOT_GOOD;
}

/* Whether a length that no step has comes from the clock's change: 01:45 to 03:00 in March, 02:45
 * to 02:00 in October. */
static bool clock_changed(const struct tabular *s, int64_t start_s, int64_t end_s)
{
    int64_t begin;
    int64_t end;
    bool twice = zone_instant(s->zone, start_s, &begin) == ZONE_TWICE;
    (void)zone_instant(s->zone, end_s, &end);
    return usual_step(end - begin) || (twice && usual_step(end - begin + HOUR_S));
}

/* An ISO 8601 duration; below 0: it is no step of readings. */
static int64_t duration_of(struct bytes text)
{
    char folded[HEADING_MAX];
    char *unit = NULL;
    if (strncmp(words_fold(text, folded), "pt", 2) != 0) {
        return -1;
    }
    const int64_t count = strtol(folded + 2, &unit, 10);
    const int64_t unit_s = strcmp(unit, "m") == 0 ? 60 : strcmp(unit, "h") == 0 ? HOUR_S : 0;
    return count <= 60 && usual_step(count * unit_s) ? count * unit_s : -1;
}

/* The length that the row itself says, by its end; 0: it does not, or the clock changed; below 0:
 * it is no step of readings. */
static int64_t said_step(const struct tabular *s, const struct row *row, const struct moment *start)
{
    const struct layout *l = s->layout;
    struct moment date;
    struct moment time;
    if (row_text(row, l->duration).size > 0) {
        return duration_of(row_text(row, l->duration));
    }
    if (l->end_time >= row->count ||
        !moment_parse(&row->cells[l->end_time], s->dates, s->table->date1904, &time)) {
        return 0;
    }
    if (!time.date) {
        if (l->end_date >= row->count ||
            !moment_parse(&row->cells[l->end_date], s->dates, s->table->date1904, &date)) {
            return 0;
        }
        time = moment_join(date, time);
    }
    int64_t step = time.s - start->s;
    if (!usual_step(step) && !start->absolute && clock_changed(s, start->s, time.s)) {
        return 0;
    }
    step += step <= 0 && step > -DAY_S && l->end_date == l->date ? DAY_S : 0; /* 23:45 to 00:00 */
    /* "10:00 to 10:14" */
    step += step > 120 && usual_step(step + 60) ? 60 : usual_step(step + 1) ? 1 : 0;
    return usual_step(step) ? step : -1;
}

/* The length that the rows around tell. In plain tables a longer one that stands alone is a missing
 * row; other formats have rules of their own. */
static int64_t row_step(const struct tabular *s, const struct series *series, int64_t shown_s)
{
    if (series->step_s > 0 && series->step_s < METER_QUARTER_S) {
        return series->step_s;
    }
    int64_t step = clock_step(&series->clock, shown_s, s->ends);
    bool alone = s->layout->plain && step > series->step_s && series->step_s > 0 &&
                 !clock_repeats(&series->clock, shown_s, step);
    return step == 0 || alone ? series->step_s : step;
}

/* Two rows an hour apart may be two hours, or two corrected quarter-hours. Dividing them would
 * overwrite the recorded readings between them. */
static bool is_doubtful_step(const struct tabular *s, const struct series *series, int64_t shown_s,
                             int64_t step_s)
{
    if (!s->layout->plain || s->take->options->slots != METER_SLOTS_QUARTERS ||
        step_s <= METER_QUARTER_S) {
        return false;
    }
    return !(series->is_regular && step_s == series->step_s) &&
           !clock_repeats(&series->clock, shown_s, step_s);
}

static enum slot_end ask_step(struct tabular *s, const struct row *row, int64_t step_s)
{
    const struct place at = tabular_place(s, row, s->layout->date);
    find_fault(s->take->findings, &at, row_text(row, s->layout->date),
               "too few rows show whether these are steps of %lld minutes or single quarter-hours; "
               "give --step 15, 30 or 60",
               (long long)(step_s / 60));
    findings_suggest(s->take->findings, "step", NULL);
    return SLOT_BAD;
}

enum slot_end tabular_slot(struct tabular *s, struct series *series, const struct row *row,
                           int32_t minute, struct slot_time *ret)
{
    const struct layout *l = s->layout;
    struct moment m;
    if (!tabular_moment(s, row, minute, &m)) {
        return bad_time(s, row, l->time == l->date || minute >= 0 ? l->date : l->time,
                        "no time: a date and a time are expected, such as 2025-11-04 10:15, "
                        "04.11.2025 10:15 or Unix seconds");
    }
    if (l->hours) {
        return hour_slot(s, series, row, &m, ret);
    }
    if (!m.time || (m.whole && s->fractions == 0)) {
        return bad_time(s, row, l->date, "a day without a time: which quarter-hour is it?");
    }
    int64_t shown_s = m.s;
    int64_t said = said_step(s, row, &m);
    enum slot_end end = SLOT_GOOD;
    if (said < 0 && l->duration != NO_COLUMN) {
        return bad_time(s, row, l->duration,
                        "intervals of 1, 3, 5, 10, 15, 30 or 60 minutes are expected; ask the grid "
                        "operator for those");
    }
    if (said < 0) {
        return bad_time(
            s, row, l->end_time,
            "from its start to this end is no step of 1, 3, 5, 10, 15, 30 or 60 minutes: are these "
            "sums of days or months? Ask for the values of each quarter-hour or hour");
    }
    apply_summer(s, row, &m);
    if (m.absolute) {
        shown_s = m.s;
        ret->start_s = m.s;
    } else {
        end = instant_of(s, series, m.s, &ret->start_s);
    }
    int64_t fixed = l->step_s > 0 ? l->step_s : s->take->options->step_s;
    ret->step_s = fixed > 0 ? fixed : said > 0 ? said : row_step(s, series, shown_s);
    if (fixed == 0 && said == 0 && end == SLOT_GOOD &&
        is_doubtful_step(s, series, shown_s, ret->step_s)) {
        return ask_step(s, row, ret->step_s);
    }
    if (s->ends && ret->step_s == 0 && end == SLOT_GOOD && shown_s % METER_QUARTER_S == 0) {
        (void)bad_time(
            s, row, l->date,
            "how long is the step that ends here? No other row shows it; give --step 15, 30 or 60");
        findings_suggest(s->take->findings, "step", NULL);
        return SLOT_BAD;
    }
    ret->start_s -= s->ends ? ret->step_s : 0;
    return end;
}
