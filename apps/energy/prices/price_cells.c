#include "apps/energy/prices/price_cells.h"

#include <ctype.h>
#include <string.h>

#include "apps/formats/table/moment.h"
#include "apps/formats/table/number.h"
#include "base/utf8.h"

enum { PRICE_MAX = 100 * PRICE_OF_ONE_EUR }; /* the contract's limit */

/* A cell beyond the header is the rest of a price with an unquoted comma, or of a shifted row. */
bool row_fits_header(const struct list *l, const struct row *row)
{
    for (uint32_t i = (uint32_t)l->header.count; i < row->count; i++) {
        if (list_text(row, i).size > 0) {
            find_fault(l->findings, LIST_AT(l, row), list_text(row, i),
                       "this row has more cells than the header; quote cells with a separator");
            return false;
        }
    }
    return true;
}

int32_t small_number(struct bytes text)
{
    struct decimal d;
    int64_t value = 0;
    bool rounded = false;
    const bool is_number =
        decimal_parse(text, &d) && !d.negative && decimal_to_mwh(d, 1, &value, &rounded);
    return is_number && !rounded && value <= SCHEDULE_SLOTS_MAX ? (int32_t)value : -1;
}

/* ---- prices ---- */

uint32_t price_column_find(const struct row *header, const char *headings)
{
    const uint32_t exact = row_find(header, headings);
    for (uint32_t i = 0; i < header->count && exact == NO_COLUMN; i++) {
        const struct bytes unit = list_heading_unit(list_text(header, i), headings);
        if (unit.size > 0 && list_suffix_is_unit(unit, bytes_text(PRICE_UNIT))) {
            return i;
        }
    }
    return exact;
}

struct cell_column price_column_open(struct list *l, uint32_t index, const struct price_options *o,
                                     bool must_be_stated)
{
    struct cell_column c = {.index = index, .notation = {.decimal = o->decimal}};
    if (index == NO_COLUMN) {
        return c;
    }
    list_take_unit_row(l, index, bytes_text(PRICE_UNIT));
    list_notation_infer(l, index, false, &c.notation);
    c.notation.unit = list_unit_find(l, index, bytes_text(PRICE_UNIT), bytes_of(NULL, 0));
    c.notation.unit.must_be_stated = must_be_stated || !stated_unit_is_empty(&o->unit);
    c.notation.unit.option = o->unit;
    return c;
}

bool price_cell_read(const struct list *l, const struct row *row, const struct cell_column *column,
                     int64_t *ret)
{
    static const struct list_argument AMOUNT = {.kind = CELL_AMOUNT};
    const struct bytes text = list_text(row, column->index);
    bool rounded = false;
    *ret = FIGURE_UNKNOWN;
    if (number_blank(text) || list_text_is(text, "n e")) { /* ENTSO-E: not expected */
        return true;
    }
    json_t *amount = list_value(l, row, &row->cells[column->index], &AMOUNT, &column->notation);
    if (amount == NULL) {
        return false;
    }
    const bool is_price = price_parse(json_string_value(amount), ret, &rounded);
    json_decref(amount);
    if (!is_price) {
        find_fault(l->findings, LIST_AT(l, row), text,
                   "expected a price in EUR/kWh, ct/kWh or EUR/MWh");
        return false;
    }
    if (*ret > PRICE_MAX || *ret < -PRICE_MAX) {
        find_fault(l->findings, LIST_AT(l, row), text,
                   "this price is beyond 100 EUR/kWh; check its unit");
        return false;
    }
    if (rounded) {
        find_note(l->findings, LIST_AT(l, row), text, "this price is rounded to 0.00001 EUR/kWh");
    }
    return true;
}

/* ---- dates ---- */

struct cell_column date_column_open(const struct list *l, uint32_t index,
                                    const struct price_options *o, bool day_first)
{
    struct cell_column c = {.index = index, .notation = {.dates = o->dates}};
    char folded[HEADING_MAX];
    for (uint32_t i = 0; i < l->header.count; i++) {
        const struct bytes heading = list_text(&l->header, i);
        words_fold(heading, folded);
        day_first |= words_foreign(folded) || words_have(folded, "prix") ||
                     words_have(folded, "prijs") || words_have(folded, "preis");
    }
    list_notation_infer(l, index, day_first, &c.notation);
    return c;
}

bool date_text_read(const struct list *l, const struct row *row, const struct cell *cell,
                    enum meter_dates order, int32_t ret_first_last[2])
{
    char day[CIVIL_DATE_TEXT_MAX];
    if (order == METER_DATES_ASK && moment_doubtful(cell->text)) {
        find_fault(l->findings, LIST_AT(l, row), cell->text,
                   "the order of day and month is unclear; write YYYY-MM-DD, or give --dates dmy "
                   "or mdy");
        findings_suggest(l->findings, "dates", NULL);
        return false;
    }
    if (!list_check_short_year(l, row, cell)) {
        return false;
    }
    if (!date_or_month_parse(list_date(l, cell, order, day) ? bytes_text(day) : cell->text,
                             ret_first_last)) {
        find_fault(l->findings, LIST_AT(l, row), cell->text,
                   "expected a date of this century, such as 2027-03-14");
        return false;
    }
    return true;
}

bool date_cell_read(const struct list *l, const struct row *row, const struct cell_column *column,
                    int32_t ret_first_last[2])
{
    return number_blank(list_text(row, column->index)) ||
           date_text_read(l, row, &row->cells[column->index], column->notation.dates,
                          ret_first_last);
}

/* ---- names ---- */

static bool is_name(struct bytes text, size_t most)
{
    for (size_t i = 0; i < text.size; i++) {
        if (iscntrl(text.data[i])) {
            return false;
        }
    }
    return text.size > 0 && text.size <= most && utf8_valid(text);
}

/* A spreadsheet shows no difference between these and a space, or nothing at the ends. */
static const char *with_plain_spaces(struct bytes text, struct arena *a)
{
    char *name = arena_text(a, text);
    size_t size = 0;
    for (const char *at = name; *at != '\0'; at++) {
        const bool is_wide = strncmp(at, "\xc2\xa0", 2) == 0;
        at += is_wide;
        if (!is_wide && *at != ' ') {
            name[size++] = *at;
        } else if (size > 0 && name[size - 1] != ' ') {
            name[size++] = ' ';
        }
    }
    name[size - (size > 0 && name[size - 1] == ' ')] = '\0';
    return name;
}

static const char *name_read(const struct list *l, const struct row *row, struct bytes text,
                             const char *what, struct arena *a)
{
    const size_t most = strcmp(what, "band") == 0 ? BAND_NAME_MAX : SCHEDULE_NAME_MAX;
    const char *name = is_name(text, most) ? with_plain_spaces(text, a) : "";
    if (name[0] == '\0') {
        find_fault(
            l->findings, LIST_AT(l, row), text,
            "expected a %s's name of 1 to %zu bytes, on one line and without control characters",
            what, most);
        return NULL;
    }
    return name;
}

const char *name_cell_read(const struct list *l, const struct row *row, uint32_t column,
                           const char *what, struct arena *a)
{
    return name_read(l, row, list_text(row, column), what, a);
}

const char *schedule_cell_read(const struct list *l, const struct row *row, uint32_t column,
                               const struct price_options *o, struct arena *a)
{
    if (column != NO_COLUMN) {
        return name_cell_read(l, row, column, "schedule", a);
    }
    if (o->schedule == NULL) {
        find_fault(l->findings, &(struct place){.file = l->path}, bytes_of(NULL, 0),
                   "this file names no schedule; give --schedule NAME");
        findings_suggest(l->findings, "schedule", NULL);
        return NULL;
    }
    return name_read(l, &l->header, bytes_text(o->schedule), "schedule", a);
}
