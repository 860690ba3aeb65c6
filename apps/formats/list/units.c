#include "apps/formats/list/units.h"

#include <ctype.h>
#include <stdio.h>

#include "apps/formats/table/number.h"

enum { UNIT_TEXT_SIZE = (2 * STATED_NAME_SIZE) + 16 };

static bool is_only_unit(const struct stated_unit *u)
{
    return !u->other_words && !stated_unit_is_empty(u);
}

bool list_is_unit(struct bytes text, struct bytes expected)
{
    const struct stated_unit u = stated_unit_read(text, expected);
    return is_only_unit(&u);
}

bool list_announces_units(struct bytes heading)
{
    char folded[HEADING_MAX];
    return words_kind(words_fold(heading, folded)) == COLUMN_UNIT ||
           list_text_is(heading, "units|currency|wahrung|waehrung|devise|monnaie|valuta|munt");
}

/* For a text that must be a unit if it is anything. */
static void merge_unit_text(struct stated_unit *u, struct bytes text, struct bytes expected)
{
    if (!number_blank(text)) {
        const struct stated_unit stated = bytes_equal(text, expected)
                                              ? stated_unit_of(expected)
                                              : stated_unit_read(text, expected);
        stated_unit_merge(u, &stated);
        u->ambiguous |= !is_only_unit(&stated);
    }
}

static bool contradicts(struct stated_unit a, const struct stated_unit *b)
{
    stated_unit_merge(&a, b);
    return a.ambiguous;
}

/* ---- a column ---- */

void list_take_unit_row(struct list *l, uint32_t column, struct bytes expected)
{
    if (l->count == 0 || l->units.count > 0 ||
        !list_is_unit(list_text(l->rows, column), expected)) {
        return;
    }
    for (uint32_t i = 0; i < l->rows[0].count; i++) {
        const struct bytes text = list_text(l->rows, i);
        if (!number_blank(text) && !list_is_unit(text, expected) && !list_announces_units(text)) {
            return;
        }
    }
    l->units = l->rows[0];
    l->count--;
    memmove(l->rows, l->rows + 1, l->count * sizeof *l->rows);
    find_note(l->findings, LIST_AT(l, &l->units), list_text(&l->units, column),
              "this row is read as the units of the columns");
}

static struct stated_unit read_title_row(const struct row *row, uint32_t column,
                                         struct bytes expected)
{
    const struct stated_unit assumed = stated_unit_of(expected);
    struct stated_unit all = stated_unit_read_title(list_text(row, column), expected);
    if (!stated_unit_is_empty(&all)) {
        return all;
    }
    for (uint32_t i = 0; i < row->count; i++) {
        struct stated_unit one = stated_unit_read_title(list_text(row, i), expected);
        struct decimal d;
        /* It may be meant only for the column below it, or for the figure beside it. */
        const bool local = (i > 0 && !list_announces_units(list_text(row, i - 1))) ||
                           number_parse(list_text(row, i + 1), '.', &d) ||
                           number_parse(list_text(row, i + 1), ',', &d);
        one.ambiguous |= local && (one.exponent != 0 || contradicts(assumed, &one));
        stated_unit_merge(&all, &one);
    }
    return all;
}

static struct stated_unit read_titles(const struct list *l, uint32_t column, struct bytes expected)
{
    struct stated_unit all = stated_unit_read_title(l->sheet, expected);
    for (size_t i = 0; i < l->title_count; i++) {
        const struct stated_unit one = read_title_row(&l->titles[i], column, expected);
        stated_unit_merge(&all, &one);
    }
    /* "Amounts in thousands" is hardly about prices or percentages. */
    const bool is_rate =
        stated_unit_of(expected).per[0] != '\0' || bytes_equal(expected, bytes_text("pct"));
    return is_rate && all.exponent > 0 && all.per[0] == '\0'
               ? (struct stated_unit){.ambiguous = true}
               : all;
}

/* A column "Unit" may also name flats, so its cells decide. `any_quantity`: units that do not fit
 * count too, and will be refused. */
static bool is_unit_column(const struct list *l, uint32_t column, struct bytes expected,
                           bool any_quantity)
{
    const bool announced = list_announces_units(list_text(&l->header, column));
    for (size_t i = 0; i < l->count; i++) {
        const struct bytes text = list_text(&l->rows[i], column);
        if (number_blank(text) ||
            (i > 0 && bytes_equal(text, list_text(&l->rows[i - 1], column)))) {
            continue;
        }
        const struct stated_unit u = stated_unit_read(text, expected);
        const bool fits = !u.mismatch && (u.name[0] != '\0' || u.exponent != 0);
        if (!announced) {
            return is_only_unit(&u) && fits && text.size > 1;
        }
        if (is_only_unit(&u) && (fits || any_quantity)) {
            return true;
        }
    }
    return false;
}

/* The column on the right, or else the only one with units of this quantity. */
static void find_unit_column(const struct list *l, uint32_t column, struct list_unit *u)
{
    const bool unstated = stated_unit_is_empty(&u->column);
    u->unit_column = column + 1;
    u->by_row = is_unit_column(l, column + 1, u->expected, unstated);
    if (u->by_row) {
        return;
    }
    for (uint32_t i = 0; i < l->header.count; i++) {
        if (i != column && is_unit_column(l, i, u->expected, false)) {
            u->column.ambiguous |= u->by_row && unstated;
            u->unit_column = i;
            u->by_row = true;
        }
    }
}

/* Brackets tell the unit "1000 EUR" from an amount. */
bool list_suffix_is_unit(struct bytes suffix, struct bytes expected)
{
    char text[HEADING_MAX];
    const int size =
        snprintf(text, sizeof text, "(%.*s)", (int)suffix.size, (const char *)suffix.data);
    return bytes_equal(suffix, expected) ||
           (size < HEADING_MAX && list_is_unit(bytes_text(text), expected));
}

struct list_unit list_unit_find(const struct list *l, uint32_t column, struct bytes expected,
                                struct bytes suffix)
{
    struct list_unit u = {.expected = expected, .heading = list_text(&l->header, column)};
    if (column == NO_COLUMN) {
        return u;
    }
    u.column = stated_unit_read(u.heading, expected);
    if (expected.size == 0) { /* an integer has a scale at most */
        const struct stated_unit below = stated_unit_read(list_text(&l->units, column), expected);
        stated_unit_merge(&u.column, &below);
        return u;
    }
    if (bytes_equal(suffix, expected) && u.column.mismatch && u.column.exponent == 0) {
        u.column = stated_unit_of(expected); /* "Price per kWh (EUR)" */
    }
    if (suffix.size > 0 && !list_suffix_is_unit(suffix, expected)) {
        const struct stated_unit rest = stated_unit_read(suffix, expected);
        /* In "Rate per shift" and "Heat (sacks)", it is the unit that is unknown. */
        const bool names_unit =
            list_text_has(suffix, "per|pro|par|je") ||
            (stated_unit_is_empty(&rest) && memchr(u.heading.data, '(', u.heading.size) != NULL);
        u.has_unknown_word = rest.other_words && !names_unit;
        u.column.ambiguous = true;
    }
    merge_unit_text(&u.column, list_text(&l->units, column), expected);
    u.title = read_titles(l, column, expected);
    find_unit_column(l, column, &u);
    return u;
}

/* ---- a cell ---- */

static const char *print_unit(const struct stated_unit *u, char ret[UNIT_TEXT_SIZE])
{
    char scale[16] = "";
    if (u->exponent != 0) {
        (void)snprintf(scale, sizeof scale, "10^%d ", (int)u->exponent);
    }
    (void)snprintf(ret, UNIT_TEXT_SIZE, "%s%s%s%s", scale, u->name, u->per[0] == '\0' ? "" : "/",
                   u->per);
    return ret;
}

/* Afterwards *u is the unit of the stored number. False if the format contradicts *u. */
static bool merge_format(struct stated_unit *u, const struct number_format *format,
                         struct bytes expected)
{
    struct stated_unit shown = stated_unit_read(bytes_text(format->text), expected);
    const bool hidden_scale = format->shift != 0 && stated_unit_is_empty(&shown);
    if (format->time || hidden_scale || shown.mismatch ||
        (!u->ambiguous && contradicts(*u, &shown))) {
        return false;
    }
    stated_unit_merge(u, &shown);
    u->exponent += format->shift;
    return true;
}

/* A unit in the cell replaces the column's. But "220 €" under "k€" may mean either. */
static void merge_own(struct stated_unit *u, struct bytes own, struct bytes expected)
{
    struct stated_unit cell = {0};
    merge_unit_text(&cell, own, expected);
    const bool complete =
        cell.name[0] != '\0' && (cell.per[0] != '\0' || stated_unit_of(expected).per[0] == '\0');
    if (complete && u->exponent <= 0) {
        *u = cell;
    } else {
        stated_unit_merge(u, &cell);
        u->mismatch |= cell.name[0] != '\0' && !complete && u->per[0] == '\0';
    }
}

/* Returns whether a part was missing. */
static bool assume_missing_parts(struct stated_unit *u, struct bytes expected)
{
    const struct stated_unit assumed = stated_unit_of(expected);
    const bool lacks_name = u->name[0] == '\0';
    const bool lacks_per = u->per[0] == '\0' && assumed.per[0] != '\0';
    if (lacks_name) {
        memcpy(u->name, assumed.name, sizeof u->name);
    }
    if (lacks_per) {
        memcpy(u->per, assumed.per, sizeof u->per);
    }
    return lacks_name || lacks_per;
}

/* False if a part stays unknown. */
static bool complete_by_option(struct stated_unit *unit, const struct list_unit *u)
{
    struct stated_unit whole = *unit;
    if (assume_missing_parts(&whole, u->expected)) {
        stated_unit_merge(unit, &u->option);
        whole = *unit;
    }
    return !assume_missing_parts(&whole, u->expected);
}

/* Lists write plain amounts in euros and rates in percent; other measures have several units. */
static void report_assumed(const struct list *l, const struct list_unit *u, const char *heading,
                           const char *unit)
{
    const struct place *header = LIST_AT(l, &l->header);
    if (bytes_equal(u->expected, bytes_text("EUR")) ||
        bytes_equal(u->expected, bytes_text("pct"))) {
        find_note(l->findings, header, bytes_of(NULL, 0), "numbers in '%s' are read as %s", heading,
                  unit);
    } else {
        find_warning(l->findings, header, bytes_of(NULL, 0),
                     "the unit of '%s' is not stated; %s is assumed", heading, unit);
    }
}

/* Contracts convert neither currencies nor power. Only those names end in a capital letter. */
static bool is_convertible(const struct stated_unit *u, const struct stated_unit *expected)
{
    const size_t size = strlen(u->name);
    return size == 0 || !isupper((unsigned char)u->name[size - 1]) ||
           strcmp(u->name, expected->name) == 0;
}

bool list_unit_of_cell(const struct list *l, const struct row *row, const struct cell *cell,
                       struct bytes own, const struct list_unit *u, struct stated_unit *ret)
{
    char text[UNIT_TEXT_SIZE];
    struct stated_unit unit = u->column;
    if (u->by_row) {
        merge_unit_text(&unit, list_text(row, u->unit_column), u->expected);
    }
    /* A title is the default for columns without a unit, but its scale is never ignored. */
    if (unit.name[0] == '\0' || (u->title.exponent > 0 && !u->title.ambiguous) ||
        !contradicts(unit, &u->title)) {
        stated_unit_merge(&unit, &u->title);
    }
    if (own.size > 0) {
        merge_own(&unit, own, u->expected);
    }
    if (cell->format != NULL && !merge_format(&unit, cell->format, u->expected)) {
        find_fault(l->findings, LIST_AT(l, row), cell->text,
                   "this cell's number format shows a time, or another unit or scale; format "
                   "it as a plain number and state the unit in the heading");
        return false;
    }
    if (u->must_be_stated && !complete_by_option(&unit, u) && !unit.ambiguous && !unit.mismatch) {
        find_fault(l->findings, LIST_AT(l, &l->header), u->heading,
                   "the unit of this column is not stated; add it to the heading, or give --unit");
        findings_suggest(l->findings, "unit", NULL);
        return false;
    }
    const struct stated_unit expected = stated_unit_of(u->expected);
    if (unit.ambiguous && u->has_unknown_word) {
        find_fault(l->findings, LIST_AT(l, &l->header), u->heading,
                   "this heading has an unknown word, which may change what the numbers mean; if "
                   "it does not, keep only the column's name and a unit such as %s",
                   print_unit(&expected, text));
        return false;
    }
    if (unit.ambiguous || unit.mismatch || (own.size == 0 && !is_convertible(&unit, &expected))) {
        find_fault(l->findings, LIST_AT(l, row), own.size > 0 ? cell->text : u->heading,
                   "the unit is unknown, not convertible, or stated in different ways; state "
                   "one unit such as %s in the heading, and check titles and unit columns",
                   print_unit(&expected, text));
        return false;
    }
    const struct place *header = LIST_AT(l, &l->header);
    char heading[HEADING_MAX] = "";
    (void)words_printable(u->heading, heading);
    if (assume_missing_parts(&unit, u->expected)) {
        report_assumed(l, u, heading, print_unit(&unit, text));
    } else if (own.size == 0 && (u->by_row || !stated_unit_is_empty(&u->title))) {
        find_note(l->findings, header, bytes_of(NULL, 0), "numbers in '%s' are read as %s", heading,
                  print_unit(&unit, text));
    }
    *ret = unit;
    return true;
}
