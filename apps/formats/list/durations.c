#include "apps/formats/list/durations.h"

#include <ctype.h>

#include "apps/formats/list/units.h"
#include "apps/formats/table/number.h"
#include "base/require.h"
#include "rules/model/num.h"

enum {
    EXPONENT_MAX = 18,
    REPEATING_PLACES_MIN = 6, /* 1.333333 is a quotient, but 1.33 was rounded by somebody */
    SHEET_DAYS_MAX = 3650,    /* a larger number with a time format is a date */
};

/* ---- a column ---- */

static bool is_unit(struct bytes text)
{
    const enum time_unit unit = time_stated_alone(text).unit;
    return unit != TIME_UNSTATED && unit != TIME_UNCLEAR && !isdigit(text.data[0]);
}

static struct stated_time read_titles(const struct list *l, uint32_t column)
{
    struct stated_time all = time_stated_in_title(l->sheet);
    for (const struct row *row = l->titles; row < l->titles + l->title_count; row++) {
        for (uint32_t i = 0; i < row->count; i++) {
            const struct bytes text = list_text(row, i);
            const bool is_above = i == column && i > 0 && is_unit(text);
            time_stated_merge(&all,
                              is_above ? time_stated_alone(text) : time_stated_in_title(text));
        }
    }
    return all;
}

static bool is_unit_column(const struct list *l, uint32_t column)
{
    const struct bytes heading = list_text(&l->header, column);
    for (size_t i = 0; i < l->count && (heading.size == 0 || list_announces_units(heading)); i++) {
        if (is_unit(list_text(&l->rows[i], column))) {
            return true;
        }
    }
    return false;
}

/* The column on the right. Any other may be that of a rate, so a heading's unit goes before it. */
static void find_unit_column(const struct list *l, uint32_t column, struct list_duration *d)
{
    d->unit_column = column + 1;
    d->by_row = is_unit_column(l, column + 1);
    for (uint32_t i = 0; i < l->header.count && !d->by_row; i++) {
        d->unit_column = i;
        d->by_row = d->column.unit == TIME_UNSTATED && i != column && is_unit_column(l, i);
    }
}

/* The first two decimals, or -1 if there are more. */
static int64_t hundredths_of(struct decimal d)
{
    while (d.exponent < -2 && d.digits % 10 == 0) {
        d.digits /= 10;
        d.exponent++;
    }
    if (d.exponent < -2) {
        return -1;
    }
    return d.exponent >= 0 ? 0 : (int64_t)(d.exponent == -1 ? d.digits % 10 * 10 : d.digits % 100);
}

static bool proves_decimals(const struct list *l, uint32_t column)
{
    for (const struct row *row = l->rows; row < l->rows + l->count; row++) {
        struct bytes text = list_text(row, column);
        struct decimal d;
        while (text.size > 0 && !isdigit(text.data[text.size - 1])) {
            text.size--;
        }
        const char sign = memchr(text.data, ',', text.size) != NULL ? ',' : '.';
        const struct cell *cell = text.size > 0 ? &row->cells[column] : NULL;
        if (cell != NULL && (cell->format == NULL || !cell->format->time) &&
            number_parse(text, sign, &d)) {
            const int64_t hundredths = hundredths_of(decimal_of_sheet(d));
            if (hundredths < 0 || hundredths >= 60) {
                return true;
            }
        }
    }
    return false;
}

struct list_duration list_duration_find(const struct list *l, uint32_t column,
                                        enum time_unit wanted)
{
    require(wanted != TIME_UNSTATED && wanted != TIME_UNCLEAR);
    struct list_duration d = {.wanted = wanted, .heading = list_text(&l->header, column)};
    if (column == NO_COLUMN) {
        return d;
    }
    d.column = time_stated_in(d.heading);
    time_stated_merge(&d.column, time_stated_in(list_text(&l->units, column)));
    find_unit_column(l, column, &d);
    const struct stated_time title = read_titles(l, column);
    if (d.column.unit == TIME_UNSTATED && !d.by_row) {
        time_stated_merge(&d.column, title);
    } else if (title.unit != TIME_UNSTATED && title.unit != d.column.unit) {
        find_warning(l->findings, LIST_AT(l, &l->header), d.heading,
                     "a title names another unit of time; that of the column counts");
    }
    d.proves_decimals = proves_decimals(l, column);
    return d;
}

/* ---- a cell ---- */

/* numerator / denominator of a unit. */
struct span {
    int128 numerator, denominator;
    enum time_unit unit;
    bool is_rounded; /* in its last place */
};

static size_t take_digits(struct bytes text, size_t *at, int64_t *ret)
{
    const size_t start = *at;
    for (*ret = 0; *at < text.size && isdigit(text.data[*at]) && *at - start < 6; ++*at) {
        *ret = (*ret * 10) + (text.data[*at] - '0');
    }
    return *at - start;
}

static struct bytes take_other(struct bytes text, size_t *at)
{
    const size_t start = *at;
    while (*at < text.size && !isdigit(text.data[*at])) {
        ++*at;
    }
    return bytes_of(text.data + start, *at - start);
}

/* "2:30", "2:30:00", "2u30", "2 h 30 min". *ret_named: it says that the first part is hours. */
static bool parse_clock(struct bytes text, struct span *ret, bool *ret_named)
{
    int64_t hours = 0;
    int64_t minutes = 0;
    int64_t seconds = 0;
    size_t at = 0;
    const size_t hour_digits = take_digits(text, &at, &hours);
    const struct bytes between = take_other(text, &at);
    const size_t minute_digits = take_digits(text, &at, &minutes);
    struct bytes rest = take_other(text, &at);
    const bool colon = bytes_equal(between, bytes_text(":"));
    const bool has_seconds = colon && bytes_equal(rest, bytes_text(":"));
    if (has_seconds) {
        if (take_digits(text, &at, &seconds) != 2) {
            return false;
        }
        rest = take_other(text, &at);
    }
    const enum time_unit last = rest.size == 0 ? TIME_UNSTATED : time_stated_alone(rest).unit;
    if (hour_digits == 0 || at < text.size || minutes > 59 || seconds > 59 ||
        (!colon && time_stated_alone(between).unit != TIME_HOURS) ||
        (rest.size > 0 && last != (colon ? TIME_HOURS : TIME_MINUTES)) ||
        (minute_digits != 2 && (minute_digits != 1 || last != TIME_MINUTES))) {
        return false;
    }
    *ret = (struct span){(hours * 3600) + (minutes * 60) + seconds, 1, TIME_SECONDS, false};
    *ret_named = !colon || rest.size > 0;
    return true;
}

static bool span_of(struct decimal d, enum time_unit unit, struct span *ret)
{
    if (d.exponent < -EXPONENT_MAX || d.exponent > EXPONENT_MAX / 2) {
        return false;
    }
    const int128 power = num_power10((unsigned)(d.exponent < 0 ? -d.exponent : d.exponent));
    const int128 digits = d.negative ? -(int128)d.digits : (int128)d.digits;
    *ret = d.exponent < 0 ? (struct span){digits, power, unit, d.exponent <= -REPEATING_PLACES_MIN}
                          : (struct span){digits * power, 1, unit, false};
    return true;
}

/* To the nearest whole number. */
static bool convert(struct span s, enum time_unit wanted, int64_t *ret, bool *ret_exact)
{
    const struct time_length given = time_unit_length(s.unit);
    const struct time_length target = time_unit_length(wanted);
    const int64_t from = target.months > 0 ? given.months : given.seconds;
    const int128 divisor = s.denominator * (target.months > 0 ? target.months : target.seconds);
    const int128 size = (s.numerator < 0 ? -s.numerator : s.numerator) * from;
    const int128 nearest = (size + (divisor / 2)) / divisor;
    const int128 error = size - (nearest * divisor);
    const int128 tolerance = s.is_rounded ? from : 0;
    if (from == 0 || nearest > INT64_MAX) {
        return false;
    }
    *ret_exact = error <= tolerance && -error <= tolerance;
    *ret = (int64_t)(s.numerator < 0 ? -nearest : nearest);
    return true;
}

/* Quarters are taken for decimals, since 1.5 is far more often 1:30 than 1:50. */
static bool settle_fraction(const struct list *l, const struct list_duration *d,
                            const struct duration_cell *c, enum hour_fraction fraction,
                            struct span *s)
{
    const int64_t hundredths = hundredths_of(*c->number);
    const bool may_be_minutes = hundredths > 0 && hundredths < 60;
    if (fraction == FRACTION_MINUTES && (may_be_minutes || hundredths == 0)) {
        const int128 minutes = s->numerator < 0 ? -hundredths : hundredths;
        *s = (struct span){(s->numerator / s->denominator * 60) + minutes, 1, TIME_MINUTES, false};
        return true;
    }
    const bool is_open = fraction == FRACTION_UNSTATED && may_be_minutes;
    if (fraction == FRACTION_MINUTES || (is_open && !d->proves_decimals && hundredths % 25 != 0)) {
        find_fault(l->findings, LIST_AT(l, c->row), c->cell->text,
                   "this may be decimal hours, or hours and minutes; write it like 1:30, or state "
                   "the unit as 'decimal hours' or 'h.mm'");
        return false;
    }
    if (is_open && (!d->proves_decimals || hundredths % 25 != 0)) {
        find_warning(l->findings, LIST_AT(l, c->row), c->cell->text,
                     "hours are read as decimals, so that 1.50 is an hour and a half");
    }
    return true;
}

/* The unit of a plain number: its own, or else that of its column. */
static struct stated_time unit_of_number(struct stated_time column, const struct duration_cell *c)
{
    const struct number_format *format = c->cell->format;
    const struct stated_time own = time_stated_alone(c->own);
    if (own.unit != TIME_UNSTATED) {
        column.unit = own.unit;
    } else if (c->own.size > 0) {
        column.unit = TIME_UNCLEAR;
    } else if (format != NULL) {
        time_stated_merge(&column, time_stated_in(bytes_text(format->text)));
    }
    return column;
}

static enum duration_end refuse_unit(const struct list *l, const struct list_duration *d,
                                     const struct duration_cell *c, enum time_unit unit)
{
    if (unit == TIME_UNSTATED) {
        find_fault(l->findings, LIST_AT(l, &l->header), d->heading,
                   "the unit of this column is not stated; add it to the heading, or give --unit");
        findings_suggest(l->findings, "unit", NULL);
    } else {
        find_fault(l->findings, LIST_AT(l, c->row), c->cell->text,
                   "the unit of this duration is unknown, or stated in different ways; state "
                   "either hours or minutes in the heading, and check titles and unit columns");
    }
    return DURATION_REFUSED;
}

static bool has_three_parts(struct bytes clock)
{
    return memchr(clock.data, ':', clock.size) != memrchr(clock.data, ':', clock.size);
}

enum duration_end list_duration_of_cell(const struct list *l, const struct list_duration *d,
                                        const struct duration_cell *c, int64_t *ret)
{
    struct stated_time t = d->column;
    struct span s = {0};
    bool is_named = false;
    require(d->wanted != TIME_UNSTATED && (!d->rounds || d->wanted == TIME_MINUTES));
    if (d->by_row) {
        time_stated_merge(&t, time_stated_alone(list_text(c->row, d->unit_column)));
    }
    const bool counts_days = c->number != NULL && c->cell->format != NULL && c->cell->format->time;
    bool fits = true;
    if (counts_days || (c->number == NULL && parse_clock(c->cell->text, &s, &is_named))) {
        is_named |=
            t.unit == TIME_UNSTATED && d->has_no_times_of_day && has_three_parts(c->cell->text);
        /* Under "minutes", 2:30 may be two and a half of them. Under "Time", it may be a start. */
        if (!is_named && t.unit != TIME_HOURS && (t.unit != TIME_UNSTATED || d->must_be_stated)) {
            return refuse_unit(l, d, c, t.unit);
        }
        fits = !counts_days || (span_of(*c->number, TIME_DAYS, &s) &&
                                s.numerator <= SHEET_DAYS_MAX * s.denominator);
    } else if (c->number == NULL) {
        return DURATION_AS_WRITTEN;
    } else {
        t = unit_of_number(t, c);
        if (t.unit == TIME_UNCLEAR || (t.unit == TIME_UNSTATED && d->must_be_stated)) {
            return refuse_unit(l, d, c, t.unit);
        }
        if (t.unit == TIME_UNSTATED || (t.unit == d->wanted && c->own.size == 0)) {
            return DURATION_AS_WRITTEN;
        }
        fits = span_of(*c->number, t.unit, &s);
        if (fits && t.unit == TIME_HOURS && !settle_fraction(l, d, c, t.fraction, &s)) {
            return DURATION_REFUSED;
        }
    }
    bool is_exact = false;
    if (!fits || !convert(s, d->wanted, ret, &is_exact) || (!is_exact && !d->rounds)) {
        find_fault(l->findings, LIST_AT(l, c->row), c->cell->text,
                   "this duration is no whole number of %s; write it in that unit",
                   time_unit_length(d->wanted).name);
        return DURATION_REFUSED;
    }
    if (!is_exact) {
        find_note(l->findings, LIST_AT(l, c->row), c->cell->text,
                  "this duration is rounded to whole minutes");
    }
    return DURATION_CONVERTED;
}
