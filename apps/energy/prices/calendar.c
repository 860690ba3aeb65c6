#include "apps/energy/prices/calendar.h"

#include <ctype.h>
#include <string.h>

#include "apps/energy/prices/price_cells.h"
#include "apps/formats/table/moment.h"
#include "apps/formats/table/number.h"

#define EN_DASH "\xe2\x80\x93"

enum { DAY_MINUTES = 1440, SLOT_MINUTES = 15 };

enum field {
    SCHEDULE,
    BAND,
    PRICE,
    FROM,
    TO,
    WEEKDAYS,
    MONTHS,
    DATES,
    VALID_FROM,
    VALID_UNTIL,
    COMMENT,
    FIELDS
};

static const char *const HEADINGS[FIELDS] = {
    [SCHEDULE] = SCHEDULE_HEADINGS,
    [BAND] = "band|time band|plage|plage horaire|poste|poste horaire|tariefperiode|tijdvak|"
             "tarifzeit|zeitzone|tarifstufe",
    [PRICE] = PRICE_HEADINGS,
    [FROM] = "from|from time|start|start time|de|debut|heure de debut|van|begintijd|von|beginn|"
             "uhrzeit von",
    [TO] = "to|to time|end|end time|a|fin|heure de fin|tot|eindtijd|bis|ende|uhrzeit bis",
    [WEEKDAYS] = "weekdays|weekday|days|jours|jours de la semaine|dagen|weekdagen|wochentage|"
                 "wochentag|tage",
    [MONTHS] = "months|month|mois|maanden|maand|monate|monat",
    [DATES] = "dates|date|datums|datum|daten",
    [VALID_FROM] = "valid from|valable du|valable a partir du|valide du|geldig vanaf|geldig van|"
                   "gultig ab|gueltig ab|gultig von",
    [VALID_UNTIL] = "valid until|valid to|valable jusqu au|valable au|valide jusqu au|geldig tot|"
                    "geldig t m|gultig bis|gueltig bis",
    [COMMENT] = "comment|comments|note|notes|remark|remarks|commentaire|commentaires|remarque|"
                "remarques|opmerking|opmerkingen|bemerkung|bemerkungen|kommentar",
};

/* The values of a cell such as "Mon-Fri" or "4-10", numbered from 1. */
struct cycle {
    const char *const *names;
    uint32_t count;
    const char *expected;
};

/* See also item_value. */
static const char *const WEEKDAY_NAMES[] = {
    "mo|mon|monday|lu|lun|lundi|maandag|montag",
    "tu|tue|tues|tuesday|mar|mardi|di|dinsdag|dienstag",
    "we|wed|wednesday|me|mer|mercredi|wo|woensdag|mi|mittwoch",
    "th|thu|thur|thurs|thursday|je|jeu|jeudi|do|donderdag|donnerstag",
    "fr|fri|friday|ve|ven|vendredi|vr|vrijdag|freitag",
    "sa|sat|saturday|sam|samedi|za|zaterdag|samstag|sonnabend",
    "su|sun|sunday|dim|dimanche|zo|zondag|so|sonntag",
};
static const char *const MONTH_NAMES[] = {
    "jan|janv|january|janvier|januari|januar|janner",
    "feb|fev|fevr|february|fevrier|februari|februar",
    "mar|march|mars|mrt|maart|marz|maerz|mrz",
    "apr|avr|april|avril",
    "may|mai|mei",
    "jun|june|juin|juni",
    "jul|juil|july|juillet|juli",
    "aug|august|aout|augustus",
    "sep|sept|september|septembre",
    "oct|okt|october|octobre|oktober",
    "nov|november|novembre",
    "dec|dez|december|decembre|dezember",
};
static const struct cycle WEEK = {WEEKDAY_NAMES, 7, "weekdays such as Mon-Fri or Sat, Sun"};
static const struct cycle YEAR = {MONTH_NAMES, 12, "months such as Apr-Oct or Jan, Feb"};

struct reader {
    struct list *list;
    const struct price_options *options;
    struct arena *arena;
    uint32_t columns[FIELDS];
    struct cell_column price, dates, valid_from, valid_until;
};

static uint32_t find_column(const struct row *header, enum field field)
{
    return field == PRICE ? price_column_find(header, HEADINGS[field])
                          : row_find(header, HEADINGS[field]);
}

size_t calendar_score_header(const struct row *row)
{
    return find_column(row, BAND) != NO_COLUMN &&
           (find_column(row, PRICE) != NO_COLUMN || find_column(row, SCHEDULE) != NO_COLUMN);
}

/* ---- lists and ranges in a cell ---- */

static struct bytes trimmed(struct bytes text)
{
    while (text.size > 0 && isspace(text.data[0])) {
        text = bytes_of(text.data + 1, text.size - 1);
    }
    while (text.size > 0 && isspace(text.data[text.size - 1])) {
        text.size--;
    }
    return text;
}

/* Removes the next item of "a, b; c" from *rest. */
static struct bytes take_item(struct bytes *rest)
{
    size_t size = 0;
    while (size < rest->size && memchr(",;\n", rest->data[size], 3) == NULL) {
        size++;
    }
    const struct bytes item = bytes_of(rest->data, size);
    size += size < rest->size;
    *rest = bytes_of(rest->data + size, rest->size - size);
    return trimmed(item);
}

/* Both ends are the item if it is no range. A bare hyphen divides a range unless it has dates. */
static void split_range(struct bytes item, bool has_dates, struct bytes ret_ends[2])
{
    static const char *const SIGNS[] = {"..",  EN_DASH, " - ",   " to ",  " au ", " a ",
                                        " à ", " bis ", " tot ", " t/m ", "-"};
    ret_ends[0] = ret_ends[1] = item;
    for (size_t i = 0; i < (sizeof SIGNS / sizeof *SIGNS) - has_dates; i++) {
        const uint8_t *at = memmem(item.data, item.size, SIGNS[i], strlen(SIGNS[i]));
        if (at != NULL) {
            const size_t after = (size_t)(at - item.data) + strlen(SIGNS[i]);
            ret_ends[0] = trimmed(bytes_of(item.data, (size_t)(at - item.data)));
            ret_ends[1] = trimmed(bytes_of(item.data + after, item.size - after));
            return;
        }
    }
}

/* From 1; 0: none. */
static uint32_t cycle_value(const struct cycle *c, struct bytes text)
{
    const int32_t number = small_number(text);
    if (number >= 1 && (uint32_t)number <= c->count) {
        return (uint32_t)number;
    }
    for (uint32_t i = 0; i < c->count; i++) {
        if (list_text_is(text, c->names[i])) {
            return i + 1;
        }
    }
    return 0;
}

static bool is_french(const struct reader *r)
{
    return list_text_is(list_text(&r->list->header, r->columns[WEEKDAYS]),
                        "jours|jours de la semaine");
}

/* In French, "ma" and "di" are Tuesday and Sunday; in Dutch, Monday and Tuesday. */
static uint32_t item_value(const struct reader *r, const struct cycle *c, struct bytes text)
{
    if (c == &WEEK && list_text_is(text, "ma")) {
        return is_french(r) ? 2 : 1;
    }
    return c == &WEEK && is_french(r) && list_text_is(text, "di") ? 7 : cycle_value(c, text);
}

/* A blank cell means all. */
static bool read_cycle(const struct reader *r, const struct row *row, enum field field,
                       uint32_t *ret_bits)
{
    const struct cycle *c = field == WEEKDAYS ? &WEEK : &YEAR;
    const struct bytes text = list_text(row, r->columns[field]);
    *ret_bits = number_blank(text) ? (1U << c->count) - 1 : 0;
    for (struct bytes rest = number_blank(text) ? bytes_text("") : text; rest.size > 0;) {
        struct bytes ends[2];
        split_range(take_item(&rest), false, ends);
        const uint32_t first = item_value(r, c, ends[0]);
        const uint32_t last = item_value(r, c, ends[1]);
        if (first == 0 || last == 0) {
            find_fault(r->list->findings, LIST_AT(r->list, row), text, "expected %s", c->expected);
            return false;
        }
        for (uint32_t i = first; i != last; i = (i % c->count) + 1) {
            *ret_bits |= 1U << (i - 1);
        }
        *ret_bits |= 1U << (last - 1);
    }
    return true;
}

static bool read_dates(const struct reader *r, const struct row *row, const struct day_span **ret)
{
    const struct bytes text = list_text(row, r->dates.index);
    const enum meter_dates order = r->dates.notation.dates;
    for (struct bytes rest = number_blank(text) ? bytes_text("") : text; rest.size > 0;) {
        struct cell cell = row->cells[r->dates.index];
        struct bytes ends[2];
        int32_t days[2][2];
        split_range(take_item(&rest), true, ends);
        for (size_t i = 0; i < 2; i++) {
            cell.text = ends[i];
            if (!date_text_read(r->list, row, &cell, order, days[i])) {
                return false;
            }
        }
        if (days[0][0] > days[1][1]) {
            find_fault(r->list->findings, LIST_AT(r->list, row), text,
                       "this range of dates ends before it begins");
            return false;
        }
        struct day_span *span = arena_new(r->arena, 1, sizeof *span);
        *span = (struct day_span){.first = days[0][0], .last = days[1][1], .next = *ret};
        *ret = span;
    }
    return true;
}

/* ---- hours ---- */

/* Minutes since midnight, or -1. Besides the times of moment.h, "22" and "22h" are full hours. */
static int32_t minute_of(const struct list *l, const struct cell *cell)
{
    struct bytes hour = cell->text;
    struct moment m;
    if (cell->format != NULL && cell->format->time && small_number(hour) == 1) {
        return DAY_MINUTES; /* 24:00 is one day */
    }
    hour.size -= tolower(hour.data[hour.size - 1]) == 'h';
    if (small_number(trimmed(hour)) >= 0) {
        return small_number(trimmed(hour)) <= 24 ? 60 * small_number(trimmed(hour)) : -1;
    }
    /* In a text, 0.25 is rather a mistyped 0:25 than a spreadsheet's 06:00. */
    const bool is_fraction = !cell->number && memchr(hour.data, ':', hour.size) == NULL &&
                             memchr(hour.data, 'h', hour.size) == NULL &&
                             memchr(hour.data, 'H', hour.size) == NULL;
    if (is_fraction || !moment_parse(cell, METER_DATES_DMY, l->date1904, &m) || m.date ||
        m.absolute || m.span || m.s % 60 != 0) {
        return -1;
    }
    return (int32_t)(m.s / 60);
}

static bool read_minute(const struct reader *r, const struct row *row, enum field field,
                        int32_t *ret)
{
    const struct bytes text = list_text(row, r->columns[field]);
    *ret = text.size == 0 ? -1 : minute_of(r->list, &row->cells[r->columns[field]]);
    if (*ret < 0 || *ret % SLOT_MINUTES != 0) {
        find_fault(r->list->findings, LIST_AT(r->list, row), text,
                   "expected both times as full quarter-hours, such as 22:00 and 06:15; the second "
                   "is the first that no longer has this price");
        return false;
    }
    return true;
}

static bool read_hours(const struct reader *r, const struct row *row, struct calendar_row *to)
{
    to->has_hours = !number_blank(list_text(row, r->columns[FROM])) ||
                    !number_blank(list_text(row, r->columns[TO]));
    if (to->has_hours && (!read_minute(r, row, FROM, &to->from_minute) ||
                          !read_minute(r, row, TO, &to->to_minute))) {
        return false;
    }
    to->from_minute %= DAY_MINUTES;
    if (to->to_minute == 0) {
        to->to_minute = DAY_MINUTES;
    }
    return true;
}

/* ---- rows ---- */

static bool read_validity(const struct reader *r, const struct row *row, struct calendar_row *to)
{
    int32_t from[2] = {CIVIL_DAY_MIN, CIVIL_DAY_MIN};
    int32_t until[2] = {CIVIL_DAY_MAX, CIVIL_DAY_MAX};
    if (!date_cell_read(r->list, row, &r->valid_from, from) ||
        !date_cell_read(r->list, row, &r->valid_until, until)) {
        return false;
    }
    to->valid_from = from[0];
    to->valid_until = until[1];
    if (from[0] > until[1]) {
        find_fault(r->list->findings, LIST_AT(r->list, row), list_text(row, r->valid_until.index),
                   "this row's validity ends before it begins");
    }
    return from[0] <= until[1];
}

static bool read_row(const struct reader *r, const struct row *row, struct calendar_row *to)
{
    const struct list *l = r->list;
    to->at = *LIST_AT(l, row);
    to->schedule = schedule_cell_read(l, row, r->columns[SCHEDULE], r->options, r->arena);
    to->slot.band = name_cell_read(l, row, r->columns[BAND], "band", r->arena);
    if (to->schedule == NULL || to->slot.band == NULL ||
        !price_cell_read(l, row, &r->price, &to->slot.price)) {
        return false;
    }
    if (to->slot.price == FIGURE_UNKNOWN) {
        find_fault(l->findings, &to->at, bytes_text(to->slot.band), "this row has no price");
        return false;
    }
    return read_hours(r, row, to) && read_cycle(r, row, WEEKDAYS, &to->weekdays) &&
           read_cycle(r, row, MONTHS, &to->months) && read_dates(r, row, &to->dates) &&
           read_validity(r, row, to);
}

/* A column that is not understood may restrict its rows, so it cannot be skipped. */
static bool check_columns(const struct reader *r)
{
    const struct list *l = r->list;
    const struct list_unit *unit = &r->price.notation.unit;
    for (const struct row *row = l->rows; row < l->rows + l->count; row++) {
        for (uint32_t i = 0; i < row->count; i++) {
            bool is_known = unit->by_row && unit->unit_column == i;
            for (enum field field = 0; field < FIELDS; field++) {
                is_known |= r->columns[field] == i;
            }
            if (!is_known && list_text(row, i).size > 0) {
                find_fault(l->findings, LIST_AT(l, row), list_text(&l->header, i),
                           "a calendar has no such column; it has schedule, band, price, from, to, "
                           "weekdays, months, dates, valid from, valid until and comment, each "
                           "once");
                return false;
            }
        }
    }
    return true;
}

void calendar_read(struct list *l, const struct price_options *o, struct arena *a,
                   struct calendar *to)
{
    struct reader r = {.list = l, .options = o, .arena = a};
    for (enum field field = 0; field < FIELDS; field++) {
        r.columns[field] = find_column(&l->header, field);
    }
    r.price = price_column_open(l, r.columns[PRICE], o, true);
    r.dates = date_column_open(l, r.columns[DATES], o, false);
    r.valid_from = date_column_open(l, r.columns[VALID_FROM], o, false);
    r.valid_until = date_column_open(l, r.columns[VALID_UNTIL], o, false);
    if (!check_columns(&r)) {
        return;
    }
    if (to->count + l->count > CALENDAR_ROWS_MAX) {
        find_fault(l->findings, LIST_AT(l, &l->header), bytes_of(NULL, 0),
                   "the calendars of one import have at most %d rows; split them",
                   CALENDAR_ROWS_MAX);
        return;
    }
    for (size_t i = 0; i < l->count; i++) {
        struct calendar_row *row = arena_new(a, 1, sizeof *row);
        if (read_row(&r, &l->rows[i], row)) {
            *(to->last == NULL ? &to->first : &to->last->next) = row;
            to->last = row;
            to->count++;
        }
    }
}
