#include "apps/energy/prices/series.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "apps/energy/meter/zone.h"
#include "apps/formats/list/overlooked.h"
#include "apps/formats/table/number.h"
#include "apps/formats/text/name_list.h"
#include "base/mem.h"

#define OMIE_DAY "OMIE day"

enum { DAY_S = 86400, HOURS_MIN = 23, TIME_TEXT_MAX = 96, SERIES_ROWS_MAX = 1000000 };

/* Any may be NO_COLUMN. `date` has the whole timestamp, unless there is a `time`. */
struct time_columns {
    uint32_t date, time, end_date, end_time;
    enum meter_stamped stamped;
};

struct reader {
    struct series series;
    struct list *list;
    struct time_columns columns;
    enum meter_dates dates;
    bool is_numbered;
};

/* ---- headings ---- */

static bool is_price_heading(struct bytes heading)
{
    const struct stated_unit unit = stated_unit_read(heading, bytes_text("EUR/kWh"));
    return list_text_has(heading, "price|prices|prix|prijs|preis|precio|spot|spotprice|spotpreis|"
                                  "spotprijs|marktpreis|borsenpreis|strompreis|arbeitspreis") ||
           (unit.name[0] != '\0' && unit.per[0] != '\0');
}

/* EPEX has a column for each period: "Hour 1", "Hour 3B", "Hour 3A Q2". */
static bool is_period_heading(struct bytes heading)
{
    char folded[HEADING_MAX];
    return strncmp(words_fold(heading, folded), "hour ", 5) == 0 && isdigit((uint8_t)folded[5]);
}

static size_t count_periods(const struct row *header)
{
    size_t count = 0;
    for (uint32_t i = 0; i < header->count; i++) {
        count += is_period_heading(list_text(header, i));
    }
    return count;
}

static enum column_kind time_kind(struct bytes heading)
{
    char folded[HEADING_MAX];
    const enum column_kind kind = words_kind(words_fold(heading, folded));
    if (is_price_heading(heading) || is_period_heading(heading) ||
        list_text_has(heading, "intraday")) {
        return COLUMN_OTHER;
    }
    if (kind == COLUMN_START || kind == COLUMN_END || kind == COLUMN_TIME) {
        return kind;
    }
    return list_text_has(heading, "mtu|fecha|hora|periodo|kwartier|viertelstunde") ? COLUMN_TIME
                                                                                   : COLUMN_OTHER;
}

size_t series_score_header(const struct row *row)
{
    bool has_time = false;
    size_t named = 0;
    for (uint32_t i = 0; i < row->count; i++) {
        const struct bytes heading = list_text(row, i);
        const bool is_time = time_kind(heading) != COLUMN_OTHER;
        has_time |= is_time;
        named += is_time || is_price_heading(heading);
    }
    return has_time && row->count > 1 ? named + count_periods(row) : 0;
}

static uint32_t find_price_column(struct list *l, const struct price_options *o)
{
    struct name_list candidates = {0};
    uint32_t found = NO_COLUMN;
    char wanted[HEADING_MAX];
    words_fold(bytes_text(o->column == NULL ? "" : o->column), wanted);
    for (uint32_t i = 0; i < l->header.count; i++) {
        const struct bytes heading = list_text(&l->header, i);
        if (o->column != NULL && list_text_is(heading, wanted)) {
            return i;
        }
        const bool fits = o->column == NULL ? is_price_heading(heading)
                                            : list_heading_unit(heading, wanted).size > 0;
        if (fits && list_has_values(l, i)) {
            char clean[HEADING_MAX];
            found = i;
            name_list_add(&candidates, arena_text(&l->arena, words_printable(heading, clean)),
                          &l->arena);
        }
    }
    if (candidates.count == 1) {
        return found;
    }
    find_fault(l->findings, LIST_AT(l, &l->header),
               bytes_text(candidates.count == 0 ? "" : name_list_text(&candidates, &l->arena)),
               "%s; give its heading with --column",
               candidates.count == 0 ? "no column with prices was found"
                                     : "several columns have prices, and only one is read");
    findings_suggest(l->findings, "column", NULL);
    return NO_COLUMN;
}

/* ENTSO-E writes "MTU (UTC)" or "MTU (CET/CEST)". */
static void find_zone(struct reader *r)
{
    static const char *const ZONES[][2] = {
        {"utc|gmt", "UTC"},
        {"cest|mesz|omie", "Europe/Brussels"},
        {"eest", "Europe/Helsinki"},
        {"west", "Europe/Lisbon"},
    };
    struct series *s = &r->series;
    const struct bytes heading = list_text(&r->list->header, r->columns.date);
    const struct bytes second = list_text(&r->list->header, r->columns.time);
    s->zone = s->options->has_zone ? s->options->zone : s->community_zone;
    for (size_t i = 0; i < sizeof ZONES / sizeof *ZONES && !s->options->has_zone; i++) {
        if (list_text_has(heading, ZONES[i][0]) || list_text_has(second, ZONES[i][0])) {
            const bool is_known = zone_find(ZONES[i][1], &s->zone);
            require(is_known);
        }
    }
}

/* "UTC+1" may be a fixed offset, or the name of a zone with summer time. */
static bool check_zone(const struct reader *r)
{
    const struct list *l = r->list;
    const uint32_t columns[] = {r->columns.date, r->columns.time};
    for (size_t i = 0; i < 2 && !r->series.options->has_zone; i++) {
        const struct bytes heading = list_text(&l->header, columns[i]);
        if (list_text_has(heading, "utc|gmt") && memchr(heading.data, '+', heading.size) != NULL) {
            find_fault(l->findings, LIST_AT(l, &l->header), heading,
                       "these times may or may not follow summer time; give --zone, such as "
                       "Europe/Paris or +01:00");
            findings_suggest(l->findings, "zone", NULL);
            return false;
        }
    }
    return true;
}

/* ---- times ---- */

/* Also reads ENTSO-E's "02:00:00 (CEST)". */
static bool parse_time(const struct reader *r, struct cell cell, struct moment *ret)
{
    char text[TIME_TEXT_MAX];
    size_t size = 0;
    for (size_t i = 0; i < cell.text.size && cell.text.size < sizeof text; i++) {
        if (cell.text.data[i] != '(' && cell.text.data[i] != ')') {
            text[size++] = (char)cell.text.data[i];
        }
    }
    cell.text = bytes_of(text, size);
    return size > 0 && moment_parse(&cell, r->dates, r->list->date1904, ret) &&
           (!ret->date || ret->s >= 0); /* not the year 0026 */
}

/* Reads a time, or two with their dates: "01.01.2027 00:00 - 01.01.2027 01:00". Returns their
 * number. */
static size_t parse_cell(const struct reader *r, const struct row *row, uint32_t column,
                         struct moment ret[2])
{
    if (list_text(row, column).size == 0) {
        return 0;
    }
    const struct cell whole = row->cells[column];
    const uint8_t *dash = memmem(whole.text.data, whole.text.size, " - ", 3);
    if (dash != NULL) {
        const size_t size = (size_t)(dash - whole.text.data);
        const struct cell start = {.text = bytes_of(whole.text.data, size)};
        const struct cell end = {.text = bytes_of(dash + 3, whole.text.size - size - 3)};
        if (parse_time(r, start, &ret[0]) && parse_time(r, end, &ret[1]) && ret[0].time &&
            ret[1].date) {
            return 2;
        }
    }
    return parse_time(r, whole, &ret[0]);
}

static bool has_dates(const struct reader *r, uint32_t column)
{
    struct moment m[2];
    for (size_t i = 0; i < r->list->count; i++) {
        const struct row *row = &r->list->rows[i];
        if (small_number(list_text(row, column)) < 0 && parse_cell(r, row, column, m) > 0) {
            return m[0].date;
        }
    }
    return false;
}

static bool has_times(const struct reader *r, uint32_t column)
{
    struct moment m[2];
    for (size_t i = 0; i < r->list->count; i++) {
        if (parse_cell(r, &r->list->rows[i], column, m) > 0 && m[0].time && m[0].s % DAY_S != 0) {
            return true;
        }
    }
    return false;
}

/* Headings say whether a column is about the start or the end, and its cells whether it has dates.
 * Of several columns of one kind, the first counts. */
static struct time_columns find_time_columns(const struct reader *r)
{
    uint32_t found[COLUMN_TIME + 1][2]; /* without and with dates */
    memset(found, 0xff, sizeof found);
    for (uint32_t i = (uint32_t)r->list->header.count; i-- > 0;) {
        const enum column_kind kind = time_kind(list_text(&r->list->header, i));
        if (kind != COLUMN_OTHER && list_has_values(r->list, i)) {
            found[kind][has_dates(r, i)] = i;
        }
    }
    const bool has_start =
        found[COLUMN_START][0] != NO_COLUMN || found[COLUMN_START][1] != NO_COLUMN;
    const bool has_end = found[COLUMN_END][0] != NO_COLUMN || found[COLUMN_END][1] != NO_COLUMN;
    const bool has_plain =
        found[COLUMN_TIME][0] != NO_COLUMN ||
        (found[COLUMN_TIME][1] != NO_COLUMN && has_times(r, found[COLUMN_TIME][1]));
    const enum column_kind main = has_start               ? COLUMN_START
                                  : has_end && !has_plain ? COLUMN_END
                                                          : COLUMN_TIME;
    struct time_columns c = {found[main][1], found[main][0], NO_COLUMN, NO_COLUMN,
                             METER_STAMPED_ASK};
    if (c.date == NO_COLUMN) {
        c.date = found[COLUMN_TIME][1];
    }
    if (c.date != NO_COLUMN && has_times(r, c.date)) {
        c.time = NO_COLUMN;
    } else if (c.time == NO_COLUMN) {
        c.time = found[COLUMN_TIME][0];
    }
    if (main == COLUMN_END) {
        c.stamped = METER_STAMPED_END;
    } else if (has_start || has_end) {
        c.stamped = METER_STAMPED_START;
        c.end_date = found[COLUMN_END][1];
        c.end_time = found[COLUMN_END][0];
    }
    return c;
}

static bool has_numbered_periods(const struct reader *r)
{
    for (size_t i = 0; i < r->list->count && r->columns.time != NO_COLUMN; i++) {
        const struct row *row = &r->list->rows[i];
        const struct bytes text = list_text(row, r->columns.time);
        const struct number_format *format =
            text.size > 0 ? row->cells[r->columns.time].format : NULL;
        if (text.size > 0 && (small_number(text) < 0 || (format != NULL && format->time))) {
            return false;
        }
    }
    return r->columns.time != NO_COLUMN;
}

static bool reject_time(const struct reader *r, const struct row *row, uint32_t column)
{
    find_fault(r->list->findings, LIST_AT(r->list, row), list_text(row, column),
               "expected a date of this century and a time, such as 2027-03-14 10:15");
    return false;
}

/* Returns how many times the cell of the date has; 0 after an error. */
static size_t read_date(const struct reader *r, const struct row *row, struct moment ret[2])
{
    const struct bytes text = list_text(row, r->columns.date);
    if (r->dates == METER_DATES_ASK && moment_doubtful(text)) {
        find_fault(r->list->findings, LIST_AT(r->list, row), text,
                   "the order of day and month is unclear; give --dates dmy or --dates mdy");
        findings_suggest(r->list->findings, "dates", NULL);
        return 0;
    }
    const size_t count = parse_cell(r, row, r->columns.date, ret);
    if (count == 0 || !ret[0].date || ret[0].s / DAY_S <= SCHEDULE_DAY_FIRST + 1 ||
        ret[0].s / DAY_S >= SCHEDULE_DAY_LAST - 2) {
        return reject_time(r, row, r->columns.date);
    }
    return count;
}

/* By the row's end; 0 if it has none, or if that is no step, as when the clock changes. */
static int64_t stated_length(const struct reader *r, const struct row *row,
                             const struct moment *start)
{
    struct moment end[2];
    const uint32_t column =
        r->columns.end_time != NO_COLUMN ? r->columns.end_time : r->columns.end_date;
    if (parse_cell(r, row, column, end) != 1 || end[0].absolute != start->absolute) {
        return 0;
    }
    const int64_t length_s = (((end[0].s - start->s) % DAY_S) + DAY_S) % DAY_S;
    return series_is_step(length_s) ? length_s : 0;
}

static bool read_time(struct reader *r, const struct row *row, struct series_row *to)
{
    struct series *s = &r->series;
    struct moment m[2];
    struct moment clock[2];
    const size_t count = read_date(r, row, m);
    if (count == 0) {
        return false;
    }
    to->shown = m[0];
    if (r->is_numbered) {
        to->shown.s -= to->shown.s % DAY_S;
        to->number = small_number(list_text(row, r->columns.time));
        return to->number >= 0 || reject_time(r, row, r->columns.time);
    }
    if (r->columns.time != NO_COLUMN) {
        if (parse_cell(r, row, r->columns.time, clock) != 1 || clock[0].date) {
            return reject_time(r, row, r->columns.time);
        }
        to->shown = moment_join(m[0], clock[0]);
    }
    const bool is_interval = count == 2 && m[0].absolute == m[1].absolute;
    to->length_s = is_interval && series_is_step(m[1].s - m[0].s)
                       ? m[1].s - m[0].s
                       : stated_length(r, row, &to->shown);
    if (count == 2 || to->shown.span) {
        s->stamped = METER_STAMPED_START;
    }
    if (!to->shown.absolute && !s->zone.summer && s->zone.history == 0) {
        to->shown.s -= s->zone.offset_s;
        to->shown.absolute = true;
    }
    return true;
}

/* ---- rows ---- */

static struct series_row *add_row(struct reader *r, const struct row *row)
{
    struct series *s = &r->series;
    if (s->count == SERIES_ROWS_MAX) {
        find_fault(r->list->findings, LIST_AT(r->list, row), bytes_of(NULL, 0),
                   "this file has too many prices; split it before this row");
        return NULL;
    }
    if ((s->count & (s->count - 1)) == 0) {
        s->rows = mem_resize(s->rows, (2 * s->count) + 1, sizeof *s->rows);
    }
    s->rows[s->count] = (struct series_row){.line = row->line};
    return &s->rows[s->count++];
}

/* A zone may have a second, local auction, whose prices ENTSO-E lists in the same file. */
static bool is_second_auction(const struct list *l, const struct row *row, uint32_t column)
{
    const bool is_second = list_text_is(list_text(row, column), "sequence 2|sequence sequence 2|2");
    if (is_second) {
        find_note(l->findings, LIST_AT(l, row), list_text(row, column),
                  "this row is skipped; only the first auction is read");
    }
    return is_second;
}

/* A further column of numbers may be a tax or a fee that its author expects to be added. */
static void report_unused_numbers(const struct reader *r, uint32_t prices)
{
    const struct list *l = r->list;
    const struct time_columns *c = &r->columns;
    for (uint32_t i = 0; i < l->header.count; i++) {
        const struct bytes heading = list_text(&l->header, i);
        const bool is_used = i == prices || i == c->date || i == c->time || i == c->end_date ||
                             i == c->end_time || list_text_is(heading, "sequence");
        if (!is_used && heading.size > 0 && list_has_numbers(l, i)) {
            find_note(l->findings, NULL, heading, "this column of %s is not used", l->path);
        }
    }
}

static bool read_long(struct reader *r)
{
    struct list *l = r->list;
    const uint32_t column = find_price_column(l, r->series.options);
    const uint32_t sequence = row_find(&l->header, "sequence");
    const struct cell_column prices = price_column_open(l, column, r->series.options, true);
    bool is_good = column != NO_COLUMN;
    r->is_numbered = has_numbered_periods(r);
    if (is_good && r->series.options->column == NULL) {
        report_unused_numbers(r, column);
    }
    for (const struct row *row = l->rows; row < l->rows + l->count && is_good; row++) {
        int64_t price = FIGURE_UNKNOWN;
        is_good = row_fits_header(l, row) && price_cell_read(l, row, &prices, &price);
        if (is_good && price != FIGURE_UNKNOWN && !is_second_auction(l, row, sequence)) {
            struct series_row *to = add_row(r, row);
            is_good = to != NULL && read_time(r, row, to);
            if (is_good) {
                to->price = price;
            }
        }
    }
    return is_good;
}

/* One column of a table with a row for each day. Blank cells are hours that the day lacks. */
static bool read_period(struct reader *r, uint32_t column, int32_t *numbers)
{
    struct list *l = r->list;
    const struct cell_column prices = price_column_open(l, column, r->series.options, true);
    for (size_t i = 0; i < l->count; i++) {
        struct moment date[2];
        int64_t price = FIGURE_UNKNOWN;
        if (!price_cell_read(l, &l->rows[i], &prices, &price)) {
            return false;
        }
        if (price == FIGURE_UNKNOWN) {
            continue;
        }
        struct series_row *to = add_row(r, &l->rows[i]);
        if (to == NULL || read_date(r, &l->rows[i], date) == 0) {
            return false;
        }
        to->shown.s = date[0].s - (date[0].s % DAY_S);
        to->number = ++numbers[i];
        to->price = price;
    }
    return true;
}

static bool read_wide(struct reader *r)
{
    const struct row *header = &r->list->header;
    int32_t *numbers = arena_new(&r->list->arena, r->list->count + 1, sizeof *numbers);
    r->is_numbered = true;
    for (uint32_t i = 0; i < header->count; i++) {
        if (is_period_heading(list_text(header, i)) && !read_period(r, i, numbers)) {
            return false;
        }
    }
    return true;
}

static void state_prices(const struct series *s, const char *schedule, struct schedules *to)
{
    for (const struct series_row *row = s->rows; row < s->rows + s->count; row++) {
        for (int64_t elapsed_s = 0; elapsed_s < row->length_s; elapsed_s += SCHEDULE_SLOT_S) {
            const struct stated_price price = {.at = {.file = s->list->path, .line = row->line},
                                               .schedule = schedule,
                                               .start_s = row->start_s + elapsed_s,
                                               .slot = {.band = schedule, .price = row->price}};
            const int32_t day = local_day_at(to->zone, price.start_s);
            if (day >= s->options->first && day <= s->options->last && !schedules_set(to, &price)) {
                return;
            }
        }
    }
}

static bool read_rows(struct reader *r)
{
    struct list *l = r->list;
    struct series *s = &r->series;
    r->columns = find_time_columns(r);
    if (r->columns.date == NO_COLUMN) { /* only with the month first, perhaps */
        r->dates = METER_DATES_MDY;
        r->columns = find_time_columns(r);
    }
    if (r->columns.date == NO_COLUMN) {
        find_fault(l->findings, LIST_AT(l, &l->header), bytes_of(NULL, 0),
                   "a price series needs a column with dates, and a calendar a column 'band'");
        return false;
    }
    const bool is_european =
        list_text_has(list_text(&l->header, r->columns.date), "mtu|delivery|fecha");
    r->dates = date_column_open(l, r->columns.date, s->options, is_european).notation.dates;
    r->columns = find_time_columns(r);
    s->stamped =
        s->options->stamped != METER_STAMPED_ASK ? s->options->stamped : r->columns.stamped;
    find_zone(r);
    return check_zone(r) && (count_periods(&l->header) >= HOURS_MIN ? read_wide(r) : read_long(r));
}

void series_read(struct list *l, const struct price_options *o, struct schedules *to)
{
    struct reader r = {.series = {.list = l, .options = o, .community_zone = to->zone},
                       .list = l,
                       .dates = o->dates};
    struct series *s = &r.series;
    const char *schedule = schedule_cell_read(l, &l->header, NO_COLUMN, o, to->arena);
    if (schedule != NULL && read_rows(&r)) {
        if (s->count == 0) {
            find_fault(l->findings, LIST_AT(l, &l->header), bytes_of(NULL, 0),
                       "no row below this header has a price");
        } else if (r.is_numbered ? series_place_numbered(s) : series_place_stamped(s)) {
            state_prices(s, schedule, to);
        }
    }
    free(s->rows);
}

/* ---- OMIE ---- */

/* "MARGINALPDBC;", rows of year, month, day, period, Portugal's price and Spain's, and "*". */
bool series_adopt_omie(struct list *l)
{
    static const char *const HEADINGS[] = {OMIE_DAY, "period", "PT (EUR/MWh)", "ES (EUR/MWh)"};
    enum { COLUMNS = sizeof HEADINGS / sizeof *HEADINGS, DATE_CELLS = 3 };
    if (l->count == 0 || !list_text_is(list_text(l->rows, 0), "marginalpdbc|marginalpdbcpt")) {
        return false;
    }
    struct cell *header = arena_new(&l->arena, COLUMNS, sizeof *header);
    size_t count = 0;
    for (size_t i = 0; i < COLUMNS; i++) {
        header[i].text = bytes_text(HEADINGS[i]);
    }
    l->header = (struct row){.cells = header, .count = COLUMNS, .line = l->rows[0].line};
    for (size_t i = 1; i < l->count; i++) {
        const struct row from = l->rows[i];
        if (list_text(&from, 1).size == 0) {
            continue;
        }
        struct cell *cells = arena_new(&l->arena, COLUMNS, sizeof *cells);
        cells[0].text = bytes_text(arena_printf(
            &l->arena, "%.4s-%.2s-%.2s", (const char *)list_text(&from, 0).data,
            (const char *)list_text(&from, 1).data, (const char *)list_text(&from, 2).data));
        for (size_t k = 1; k < COLUMNS && k + DATE_CELLS - 1 < from.count; k++) {
            cells[k] = from.cells[k + DATE_CELLS - 1];
        }
        l->rows[count] = (struct row){.cells = cells, .count = COLUMNS, .line = from.line};
        count++;
    }
    l->count = count;
    return true;
}
