#include "apps/care/hours/visits.h"

#include <stdlib.h>

#include "apps/care/hours/breaks.h"
#include "apps/care/hours/headings.h"
#include "apps/formats/list/values.h"
#include "apps/formats/table/moment.h"
#include "apps/formats/table/number.h"
#include "base/mem.h"

enum {
    DAY_S = 86400,
    CLOCK_TEXT_MAX = 5,     /* 09.30 */
    CENTS_MAX = 1000000000, /* so that the sum of a file fits */
};

struct reader {
    struct list *list;
    const struct visits_options *options;
    struct hours_columns columns;
    struct list_notation notations[HOURS_COLUMNS];
};

/* ---- cells ---- */

static const struct cell *cell_of(const struct reader *r, const struct row *row,
                                  enum hours_column column)
{
    static const struct cell EMPTY = {.text = {(const uint8_t *)"", 0}};
    const uint32_t at = r->columns.at[column];
    return list_text(row, at).size > 0 ? &row->cells[at] : &EMPTY;
}

static bool is_blank(const struct reader *r, const struct row *row, enum hours_column column)
{
    return number_blank(cell_of(r, row, column)->text);
}

static struct list_argument type_of(enum hours_column column)
{
    if (column == HOURS_RATE || column == HOURS_AMOUNT) {
        return (struct list_argument){.kind = CELL_AMOUNT,
                                      .unit = bytes_text(column == HOURS_RATE ? "EUR/h" : "EUR")};
    }
    if (column == HOURS_DAY || column == HOURS_END_DAY || column == HOURS_RECEIVED ||
        column == HOURS_HANDED_OVER) {
        return (struct list_argument){.kind = CELL_DATE};
    }
    const bool is_count = column == HOURS_DURATION || column == HOURS_MINUTES;
    return (struct list_argument){.kind = is_count ? CELL_INT : CELL_STRING};
}

/* NULL if the cell is blank, or after an error. */
static json_t *value_of(const struct reader *r, const struct row *row, enum hours_column column)
{
    const struct list_argument type = type_of(column);
    return list_value(r->list, row, cell_of(r, row, column), &type, &r->notations[column]);
}

static const char *read_text(const struct reader *r, const struct row *row,
                             enum hours_column column)
{
    json_auto_t *value = is_blank(r, row, column) ? NULL : value_of(r, row, column);
    const char *text =
        value == NULL ? "" : arena_text(&r->list->arena, bytes_text(json_string_value(value)));
    return text;
}

static void refuse_date(const struct reader *r, const struct row *row, enum hours_column column)
{
    find_fault(r->list->findings, LIST_AT(r->list, row), cell_of(r, row, column)->text,
               "expected a date such as 2027-02-15; every row needs its own");
}

static int32_t read_day(const struct reader *r, const struct row *row, enum hours_column column)
{
    int32_t day = NO_DAY;
    json_auto_t *value = value_of(r, row, column);
    if (value != NULL && civil_day_parse(bytes_text(json_string_value(value)), &day) != NUM_OK) {
        refuse_date(r, row, column);
    }
    return day;
}

static int64_t read_cents(const struct reader *r, const struct row *row, enum hours_column column)
{
    /* A time tracker writes 0.00 if nobody has entered a rate. */
    if (!hours_cell_is_set(cell_of(r, row, column)->text) &&
        list_text_has(list_text(&r->list->header, r->columns.at[column]), "billable")) {
        return FIGURE_UNKNOWN;
    }
    json_t *value = value_of(r, row, column);
    if (value == NULL) {
        return FIGURE_UNKNOWN;
    }
    const char *text = json_string_value(value);
    const size_t size = strcspn(text, " ");
    struct decimal d;
    int64_t cents = 0;
    bool rounded = false;
    /* An amount is only compared, and a formula may have left it unrounded. */
    if (text[size] != ' ' || !bytes_equal(bytes_text(text + size + 1), type_of(column).unit) ||
        !decimal_parse(bytes_of(text, size), &d) || d.negative ||
        !decimal_to_mwh(d, 100, &cents, &rounded) || cents > CENTS_MAX ||
        (column == HOURS_RATE && (rounded || cents == 0))) {
        find_fault(r->list->findings, LIST_AT(r->list, row), cell_of(r, row, column)->text,
                   "expected euros and cents above zero, such as 24.50; a rate is for an hour");
        cents = FIGURE_UNKNOWN;
    }
    json_decref(value);
    return cents;
}

/* 0 if the cell is blank, or after an error. */
static int64_t read_duration(const struct reader *r, const struct row *row,
                             enum hours_column column)
{
    json_auto_t *value = value_of(r, row, column);
    int64_t minutes = json_integer_value(value);
    if (value != NULL && (!json_is_integer(value) || minutes < 0 || minutes > DAY_MINUTES)) {
        find_fault(r->list->findings, LIST_AT(r->list, row), cell_of(r, row, column)->text,
                   "expected a duration of whole minutes and at most 24 hours, such as 2:30; check "
                   "the unit of the column");
        minutes = 0;
    }
    return minutes;
}

/* 2 and 30 are two and a half hours. So are 2.5 and 150, which state one duration twice. */
static int64_t read_minutes(const struct reader *r, const struct row *row)
{
    const int64_t of_hours = read_duration(r, row, HOURS_DURATION);
    const int64_t minutes = read_duration(r, row, HOURS_MINUTES);
    if (minutes == 0 || minutes == of_hours) {
        return of_hours;
    }
    const bool is_rest = of_hours % 60 == 0 && minutes < 60 && of_hours < DAY_MINUTES;
    if (!is_rest && of_hours > 0) {
        find_fault(r->list->findings, LIST_AT(r->list, row), cell_of(r, row, HOURS_MINUTES)->text,
                   "these minutes are neither the rest of whole hours nor the same duration; write "
                   "the duration in one column, such as 2:30");
        return 0;
    }
    return of_hours + minutes;
}

/* ---- start and end ---- */

/* A number is a time only if a workbook shows it so: 0.30 is not 07:12, and 9.3 is unclear. */
static bool parse_time(const struct reader *r, const struct row *row, enum hours_column column,
                       struct moment *ret)
{
    char text[CLOCK_TEXT_MAX];
    struct cell cell = *cell_of(r, row, column);
    struct decimal d;
    int64_t minutes = 0;
    bool rounded = false;
    const enum meter_dates order = r->notations[column].dates;
    if (cell.number) {
        if (cell.format == NULL || !cell.format->time || !decimal_parse(cell.text, &d) ||
            d.negative || !decimal_to_mwh(decimal_of_sheet(d), DAY_MINUTES, &minutes, &rounded)) {
            return false;
        }
        *ret = (struct moment){.s = minutes * 60, .time = true};
        return minutes <= (int64_t)2 * DAY_MINUTES ||
               (moment_parse(&cell, order, r->list->date1904, ret) && !ret->absolute);
    }
    if (cell.text.size >= 4 && cell.text.size <= sizeof text) {
        char *sign = (char *)memcpy(text, cell.text.data, cell.text.size) + cell.text.size - 3;
        if (*sign == '.' || *sign == 'u') {
            *sign = ':';
        }
        cell.text = bytes_of(text, cell.text.size);
    }
    return !number_parse(cell.text, '.', &d) && !number_parse(cell.text, ',', &d) &&
           (order != METER_DATES_ASK || !moment_doubtful(cell.text)) &&
           moment_parse(&cell, order, r->list->date1904, ret) && ret->time && !ret->span &&
           (ret->date || !ret->absolute);
}

static int32_t day_at(int64_t local_s)
{
    return (int32_t)((local_s / DAY_S) - (local_s % DAY_S < 0));
}

/* Leaves room for an offset and the next day. */
static bool is_in_range(int64_t s)
{
    return s >= 0 && civil_day_valid((int64_t)day_at(s) + 3);
}

static bool to_instant(const struct reader *r, const struct row *row, enum hours_column column,
                       struct moment m, int64_t *ret_s)
{
    *ret_s = m.s;
    if (!m.absolute && zone_instant(r->options->zone, m.s, ret_s) != ZONE_ONCE) {
        find_fault(r->list->findings, LIST_AT(r->list, row), cell_of(r, row, column)->text,
                   "the clocks skip or repeat this time; write the offset, as in "
                   "2026-10-25T02:30:00+02:00");
        return false;
    }
    return true;
}

static void refuse_span(const struct reader *r, const struct row *row, enum hours_column column)
{
    find_fault(r->list->findings, LIST_AT(r->list, row), cell_of(r, row, column)->text,
               "a visit begins on its day and lasts at most 24 hours; give a longer stay a row for "
               "each day");
}

/* `end_day` may be NO_DAY. */
static void read_times(const struct reader *r, const struct row *row, int32_t end_day,
                       struct visit *v)
{
    const struct civil_zone zone = r->options->zone;
    struct findings *f = r->list->findings;
    struct moment start;
    struct moment end;
    const bool has_start = parse_time(r, row, HOURS_START, &start);
    if (!has_start || !parse_time(r, row, HOURS_END, &end)) {
        find_fault(f, &v->at, cell_of(r, row, has_start ? HOURS_END : HOURS_START)->text,
                   "expected a start and an end such as 09:30 or 2027-02-15 09:30");
        return;
    }
    if (!list_check_short_year(r->list, row, cell_of(r, row, HOURS_START))) {
        return;
    }
    if (!start.date && v->day == NO_DAY) {
        return;
    }
    start.s += start.date ? 0 : (int64_t)v->day * DAY_S;
    if (!is_in_range(start.s) || (end.date && !is_in_range(end.s))) {
        refuse_date(r, row, start.date ? HOURS_START : HOURS_DAY);
        return;
    }
    const int64_t local_s = start.absolute ? zone_local(zone, start.s) : start.s;
    if (v->day == NO_DAY) {
        v->day = day_at(local_s);
    }
    if (!end.date && end_day != NO_DAY) {
        end.s += (int64_t)end_day * DAY_S;
    } else if (!end.date) {
        end.s += (int64_t)day_at(local_s) * DAY_S;
        end.s += end.s < local_s ? DAY_S : 0;
    }
    if (!is_in_range(end.s)) {
        refuse_span(r, row, HOURS_END);
        return;
    }
    if (!to_instant(r, row, HOURS_START, start, &v->start_s) ||
        !to_instant(r, row, HOURS_END, end, &v->end_s)) {
        v->end_s = v->start_s;
        return;
    }
    const int64_t elapsed_s = v->end_s - v->start_s;
    if (day_at(local_s) != v->day || elapsed_s <= 0 || elapsed_s > DAY_S) {
        refuse_span(r, row, HOURS_END);
        v->end_s = v->start_s;
    } else if (day_at(zone_local(zone, v->end_s) - 1) != v->day) {
        find_note(f, &v->at, cell_of(r, row, HOURS_END)->text,
                  "this visit ends after midnight, and counts for the day on which it began");
    }
}

static bool has_duration(const struct reader *r, const struct row *row)
{
    return !is_blank(r, row, HOURS_DURATION) || !is_blank(r, row, HOURS_MINUTES);
}

/* A stated duration counts, and the times check it. */
static void settle_minutes(const struct reader *r, const struct row *row, struct visit *v)
{
    struct findings *f = r->list->findings;
    const int64_t elapsed_s = v->end_s - v->start_s;
    const int64_t excess_s = (v->minutes * 60) - elapsed_s; /* less than a minute is rounding */
    const struct bytes stated = cell_of(r, row, HOURS_DURATION)->text;
    const bool is_stated = has_duration(r, row);
    if (!is_stated && elapsed_s > 0 && hours_cell_is_set(cell_of(r, row, HOURS_BREAK)->text)) {
        find_fault(f, &v->at, cell_of(r, row, HOURS_BREAK)->text,
                   "breaks are not deducted; add a column 'Hours' or 'Minutes' with the time of "
                   "care");
    } else if (!is_stated) {
        v->minutes = (elapsed_s + 30) / 60;
        if (elapsed_s % 60 != 0) {
            find_note(f, &v->at, cell_of(r, row, HOURS_END)->text,
                      "this duration is rounded to whole minutes");
        }
    } else if (elapsed_s > 0 && excess_s >= 60) {
        find_fault(f, &v->at, stated, "this is more than the time from start to end");
    } else if (elapsed_s > 0 && v->minutes > 0 &&
               hours_include_break(r->list, cell_of(r, row, HOURS_BREAK), elapsed_s, v->minutes)) {
        find_fault(f, &v->at, stated,
                   "this is more than the time from start to end less the break; correct it, or "
                   "give --column break= if breaks are paid");
        findings_suggest(f, "column", NULL);
    } else if (v->minutes > 0 && excess_s <= -60) {
        find_note(f, &v->at, stated, "this is less than the time from start to end, and counts");
    }
}

/* ---- rows ---- */

static bool is_cancelled(const struct reader *r, const struct row *row, const struct visit *v)
{
    return v->minutes == 0 && v->day != NO_DAY && !is_blank(r, row, HOURS_DURATION);
}

/* A stated duration was rounded if a reader that does not round refuses it. */
static bool is_rounded(const struct reader *r, const struct row *row, const struct visit *v)
{
    if (!has_duration(r, row)) {
        return (v->end_s - v->start_s) % 60 != 0;
    }
    struct findings refusals = {0};
    struct list list = *r->list;
    struct reader exact = *r;
    list.findings = &refusals;
    exact.list = &list;
    exact.notations[HOURS_DURATION].duration.rounds = false;
    json_decref(value_of(&exact, row, HOURS_DURATION));
    const bool is_refused = refusals.fault_count > 0;
    findings_done(&refusals);
    return is_refused;
}

/* Whether the row is a visit. */
static bool read_row(const struct reader *r, const struct row *row, struct visit *ret)
{
    const struct list *l = r->list;
    for (size_t i = l->header.count; i < row->count && !l->workbook; i++) {
        if (row->cells[i].text.size > 0) {
            find_fault(l->findings, LIST_AT(l, row), row->cells[i].text,
                       "this row has more cells than the header; quote values that contain the "
                       "separator");
            return false;
        }
    }
    *ret = (struct visit){.at = *LIST_AT(l, row),
                          .client = read_text(r, row, HOURS_CLIENT),
                          .agreement = read_text(r, row, HOURS_AGREEMENT),
                          .caregiver = read_text(r, row, HOURS_CAREGIVER),
                          .client_name = read_text(r, row, HOURS_CLIENT_NAME),
                          .caregiver_name = read_text(r, row, HOURS_CAREGIVER_NAME),
                          .budget = read_text(r, row, HOURS_BUDGET),
                          .care = read_text(r, row, HOURS_CARE),
                          .day = read_day(r, row, HOURS_DAY),
                          .received = read_day(r, row, HOURS_RECEIVED),
                          .handed_over = read_day(r, row, HOURS_HANDED_OVER),
                          .minutes = read_minutes(r, row),
                          .rate = read_cents(r, row, HOURS_RATE),
                          .amount = read_cents(r, row, HOURS_AMOUNT)};
    const bool has_times = r->columns.at[HOURS_START] != NO_COLUMN &&
                           r->columns.at[HOURS_END] != NO_COLUMN &&
                           !(is_blank(r, row, HOURS_START) && is_blank(r, row, HOURS_END));
    const int32_t end_day = read_day(r, row, HOURS_END_DAY);
    if (has_times) {
        read_times(r, row, end_day, ret);
        settle_minutes(r, row, ret);
    }
    if (ret->minutes > 0 && ret->day != NO_DAY && end_day != NO_DAY &&
        (end_day < ret->day || end_day > ret->day + 1)) {
        refuse_span(r, row, HOURS_END_DAY);
    }
    ret->is_rounded = ret->amount != FIGURE_UNKNOWN && is_rounded(r, row, ret);
    if (ret->day == NO_DAY && is_blank(r, row, HOURS_DAY) && (has_times || ret->minutes > 0)) {
        refuse_date(r, row, HOURS_DAY);
    } else if (ret->minutes == 0 && l->findings->fault_count == 0 && ret->amount > 0) {
        find_fault(l->findings, &ret->at, cell_of(r, row, HOURS_AMOUNT)->text,
                   "this row has an amount but no hours; only hours of care can be claimed");
    } else if (ret->minutes == 0 && l->findings->fault_count == 0 && !is_cancelled(r, row, ret)) {
        find_note(l->findings, &ret->at, cell_of(r, row, HOURS_DAY)->text,
                  "this row has no hours and is skipped");
    }
    return ret->minutes > 0 && ret->day != NO_DAY;
}

static bool is_day_first(const struct list *l)
{
    return row_find(&l->header,
                    "datum|dag|tag|jour|zorgdatum|leistungsdatum|date des soins|uren|"
                    "stunden|heures|duree|debut|heure de "
                    "debut|startdatum|begindatum|anfangsdatum|date de debut|date debut") !=
           NO_COLUMN;
}

static void find_duration(struct reader *r)
{
    struct list_duration *d = &r->notations[HOURS_DURATION].duration;
    const uint32_t at = r->columns.at[HOURS_DURATION];
    *d = list_duration_find(r->list, at, TIME_MINUTES);
    d->must_be_stated = true;
    d->has_no_times_of_day = !hours_heading_may_be_clock(d->heading);
    d->rounds = true; /* time trackers count seconds, and export 20 minutes as 0.33 hours */
    if (hours_heading_may_be_clock(d->heading) && list_text(&r->list->units, at).size == 0 &&
        time_stated_in(d->heading).unit != TIME_UNSTATED) {
        d->column.unit = TIME_UNSTATED;
    }
    time_stated_merge(&d->column, r->options->unit);
}

static void find_notations(struct reader *r)
{
    struct list *l = r->list;
    const uint32_t *at = r->columns.at;
    list_take_unit_row(l, at[HOURS_DURATION], bytes_text("h"));
    list_take_unit_row(l, at[HOURS_RATE], type_of(HOURS_RATE).unit);
    for (enum hours_column column = 0; column < HOURS_COLUMNS; column++) {
        struct list_notation *n = &r->notations[column];
        const struct list_argument type = type_of(column);
        *n = (struct list_notation){.dates = r->options->dates, .decimal = r->options->decimal};
        list_notation_infer(l, at[column], is_day_first(l), n);
        if (type.kind == CELL_AMOUNT) {
            n->unit = list_unit_find(l, at[column], type.unit,
                                     hours_heading_unit(list_text(&l->header, at[column]), column));
        }
    }
    /* So that "EUR 50" is a complete rate. */
    const struct stated_unit hourly = {.per = "h"};
    stated_unit_merge(&r->notations[HOURS_RATE].unit.column, &hourly);
    find_duration(r);
}

static bool apply_further_columns(const struct reader *r)
{
    const struct list_duration *d = &r->notations[HOURS_DURATION].duration;
    uint32_t read[HOURS_COLUMNS + 1];
    memcpy(read, r->columns.at, sizeof r->columns.at);
    read[HOURS_COLUMNS] = d->by_row ? d->unit_column : NO_COLUMN;
    return further_columns_apply(r->list, &r->options->further, read, HOURS_COLUMNS + 1);
}

bool visits_read(const char *path, const struct visits_options *options, struct findings *f,
                 struct visits *ret)
{
    *ret = (struct visits){.list = mem_new(1, sizeof *ret->list)};
    struct list *l = ret->list;
    struct reader r = {.list = l, .options = options};
    if (!list_read(path, f, l)) {
        return false;
    }
    const bool has_columns =
        hours_headings_find(l, options->columns, &options->further, &r.columns);
    ret->mapping = hours_headings_mapping(l, options->columns);
    if (!has_columns) {
        return false;
    }
    if (l->count > VISITS_MAX) {
        find_fault(f, LIST_AT(l, &l->rows[VISITS_MAX]), bytes_of(NULL, 0),
                   "the list is too large; split it before this row");
        return false;
    }
    list_check_not_cut_off(l);
    find_notations(&r);
    if (!apply_further_columns(&r)) {
        return false;
    }
    ret->names_clients =
        r.columns.at[HOURS_CLIENT] != NO_COLUMN || r.columns.at[HOURS_AGREEMENT] != NO_COLUMN;
    ret->items = arena_new(&l->arena, l->count + 1, sizeof *ret->items);
    ret->cancelled = arena_new(&l->arena, l->count + 1, sizeof *ret->cancelled);
    for (const struct row *row = l->rows; row < l->rows + l->count; row++) {
        struct visit visit = {.day = NO_DAY};
        if (read_row(&r, row, &visit)) {
            ret->items[ret->count++] = visit;
        } else if (is_cancelled(&r, row, &visit)) {
            ret->cancelled[ret->cancelled_count++] = visit;
        }
    }
    if (ret->count + ret->cancelled_count == 0 && f->fault_count == 0) {
        find_fault(f, &(struct place){.file = path}, bytes_of(NULL, 0), "this file has no visits");
    }
    return f->fault_count == 0;
}

void visits_done(struct visits *v)
{
    json_decref(v->mapping);
    if (v->list != NULL) {
        list_done(v->list);
    }
    free(v->list);
    *v = (struct visits){0};
}
