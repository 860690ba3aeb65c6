#include "apps/formats/list/values.h"

#include <ctype.h>
#include <stdio.h>

#include "apps/formats/list/members.h"
#include "apps/formats/list/meter_names.h"
#include "apps/formats/table/meter_number.h"
#include "apps/formats/table/moment.h"
#include "apps/formats/table/number.h"

#define EURO "\xe2\x82\xac"

enum { SECONDS_PER_DAY = 86400, EXPONENT_MAX = 20, DECIMAL_TEXT_MAX = 64 };

static struct bytes trim(struct bytes text, const char *characters)
{
    while (text.size > 0 && strchr(characters, text.data[0]) != NULL) {
        text = bytes_of(text.data + 1, text.size - 1);
    }
    while (text.size > 0 && strchr(characters, text.data[text.size - 1]) != NULL) {
        text.size--;
    }
    return text;
}

static struct bytes after(struct bytes text, size_t count)
{
    return bytes_of(text.data + count, text.size - count);
}

static struct bytes skip(struct bytes text, const char *prefix)
{
    return bytes_has_prefix(text, bytes_text(prefix)) ? after(text, strlen(prefix)) : text;
}

static struct bytes skip_space(struct bytes text)
{
    return skip(skip(trim(text, " "), "\xc2\xa0"), "\xe2\x80\xaf");
}

static struct bytes without_minus(struct bytes number)
{
    return skip(skip(number, "-"), "\xe2\x88\x92");
}

struct bytes list_heading_unit(struct bytes heading, const char *names)
{
    struct bytes unit = bytes_text("");
    size_t longest = 0;
    for (size_t i = 1; i <= heading.size && i < HEADING_MAX; i++) {
        char folded[HEADING_MAX];
        const struct bytes name = bytes_of(heading.data, i);
        const uint8_t next = i < heading.size ? heading.data[i] : ' ';
        /* Of "Prix" and "Prix de vente", the longer name counts. */
        if (strchr(" ([\n", next) != NULL && list_text_is(name, names) &&
            strlen(words_fold(name, folded)) > longest) {
            longest = strlen(folded);
            unit = skip(skip(trim(after(heading, i), " ()[]*:\r\n"), "in "), "en ");
        }
        if (longest > 0 && (next == '(' || next == '[')) {
            break;
        }
    }
    return unit;
}

/* The number of "12,50 EUR" or "EUR 12,50". */
static struct bytes split_amount(struct bytes text, struct bytes *ret_unit)
{
    size_t start = text.size - skip(text, EURO).size;
    while (start < text.size && isupper(text.data[start])) {
        start++;
    }
    if (start > 0) {
        *ret_unit = bytes_of(text.data, start);
        return skip_space(after(text, start));
    }
    size_t end = text.size;
    while (end > 0 && !isdigit(text.data[end - 1])) {
        end--;
    }
    *ret_unit = skip_space(after(text, end));
    return bytes_of(text.data, end);
}

static enum meter_decimal decimal_sign(const struct signs *s)
{
    const bool point = s->decimal[0] + s->groups[1] > 0;
    const bool comma = s->decimal[1] + s->groups[0] > 0;
    if (point == comma) {
        return METER_DECIMAL_ASK;
    }
    return point ? METER_DECIMAL_POINT : METER_DECIMAL_COMMA;
}

void list_notation_infer(const struct list *l, uint32_t column, bool day_first,
                         struct list_notation *n)
{
    bool shown[3] = {false};
    struct signs signs = {0};
    for (size_t i = 0; i < l->count; i++) {
        const struct bytes text = list_text(&l->rows[i], column);
        struct bytes unit;
        if (text.size > 0 && !l->rows[i].cells[column].number) {
            shown[moment_order(text)] = true;
            number_count_separators(&signs, without_minus(split_amount(text, &unit)));
        }
    }
    shown[METER_DATES_DMY] |= day_first && !shown[METER_DATES_MDY];
    if (n->dates == METER_DATES_ASK && shown[METER_DATES_DMY] != shown[METER_DATES_MDY]) {
        n->dates = shown[METER_DATES_DMY] ? METER_DATES_DMY : METER_DATES_MDY;
    }
    if (n->decimal == METER_DECIMAL_ASK) {
        n->decimal = decimal_sign(&signs);
    }
}

static bool day_text(int64_t s, char ret[CIVIL_DATE_TEXT_MAX])
{
    const int64_t day = (s / SECONDS_PER_DAY) - (s % SECONDS_PER_DAY < 0);
    return civil_day_valid(day) && civil_day_print((int32_t)day, ret) > 0;
}

bool list_date(const struct list *l, const struct cell *cell, enum meter_dates order,
               char ret[CIVIL_DATE_TEXT_MAX])
{
    struct moment m;
    if ((order == METER_DATES_ASK && moment_doubtful(cell->text)) ||
        !moment_parse(cell, order, l->date1904, &m) || !m.date || m.absolute) {
        return false;
    }
    return day_text(m.s, ret);
}

/* Whether a text begins like 26-12-15, and would be another day if its year came first. */
static bool may_begin_with_short_year(struct bytes text)
{
    static const char FORM[] = "00-00-00";
    const size_t size = sizeof FORM - 1;
    if (text.size < size || (text.size > size && isdigit(text.data[size]))) {
        return false;
    }
    for (size_t i = 0; i < size; i++) {
        if (FORM[i] == '-' ? text.data[i] != '-' : !isdigit(text.data[i])) {
            return false;
        }
    }
    return memcmp(text.data, text.data + size - 2, 2) != 0;
}

bool list_check_short_year(const struct list *l, const struct row *row, const struct cell *cell)
{
    if (may_begin_with_short_year(cell->text)) {
        find_fault(l->findings, LIST_AT(l, row), cell->text,
                   "the year may be the first or the last number; write it in full, as in "
                   "2026-07-31");
        return false;
    }
    return true;
}

static void report_rounded(const struct list *l, const struct row *row, struct bytes id)
{
    find_fault(l->findings, LIST_AT(l, row), id,
               "a spreadsheet has rounded this identifier; format its column as text and "
               "enter it again");
}

bool list_is_rounded(struct bytes id)
{
    return id.size > 2 && isdigit(id.data[0]) && strchr(".,E", id.data[1]) != NULL &&
           memmem(id.data, id.size, "E+", 2) != NULL;
}

bool list_check_digits(const struct list *l, const struct row *row, struct bytes id)
{
    if (list_is_rounded(id)) {
        report_rounded(l, row, id);
        return false;
    }
    return true;
}

bool list_check_meter_number(struct list *l, const struct row *row, struct bytes cell)
{
    if (meter_number_lost_digits(bytes_text(meter_names_read_number(cell, &l->arena).id))) {
        report_rounded(l, row, cell);
        return false;
    }
    return true;
}

/* Nobody sees them in a spreadsheet, and nobody could type the recorded text again. */
static bool check_controls(const struct list *l, const struct row *row, struct bytes text)
{
    for (size_t i = 0; i < text.size; i++) {
        const uint8_t c = text.data[i];
        if ((c < ' ' && c != '\t' && c != '\n' && c != '\r') || c == 0x7f) {
            find_fault(l->findings, LIST_AT(l, row), text,
                       "this cell contains an invisible control character; enter it again");
            return false;
        }
    }
    return true;
}

static json_t *text_value(struct bytes text)
{
    return json_stringn_nocheck((const char *)text.data, text.size);
}

static json_t *literal_value(struct bytes text)
{
    json_t *value = json_loadb((const char *)text.data, text.size, JSON_DECODE_ANY, NULL);
    return value == NULL ? text_value(text) : value;
}

static bool print_decimal(struct decimal d, char ret[DECIMAL_TEXT_MAX])
{
    while (d.exponent < 0 && d.digits % 10 == 0) {
        d.digits /= 10;
        d.exponent++;
    }
    if (d.exponent < -EXPONENT_MAX || d.exponent > EXPONENT_MAX) {
        return false;
    }
    const int places = d.exponent < 0 ? -d.exponent : 0;
    const int size =
        snprintf(ret, DECIMAL_TEXT_MAX, "%s%0*llu%.*d", d.negative ? "-" : "", places + 1,
                 (unsigned long long)d.digits, d.digits == 0 ? 0 : d.exponent + places, 0);
    if (places > 0) {
        memmove(ret + size - places + 1, ret + size - places, (size_t)places + 1);
        ret[size - places] = '.';
    }
    return true;
}

enum parsed { PARSED, NO_NUMBER, AMBIGUOUS };

static enum parsed parse_number(struct bytes text, bool typed, const struct list_notation *n,
                                char ret[DECIMAL_TEXT_MAX])
{
    struct signs signs = {0};
    struct decimal d;
    if (typed) {
        return decimal_parse(text, &d) && print_decimal(decimal_of_sheet(d), ret) ? PARSED
                                                                                  : NO_NUMBER;
    }
    number_count_separators(&signs, without_minus(text));
    const bool unclear = signs.unclear[0] + signs.unclear[1] > 0;
    if (unclear && n->never_grouped) {
        (void)snprintf(ret, DECIMAL_TEXT_MAX, "%.*s.%.3s", (int)text.size - 4,
                       (const char *)text.data, (const char *)text.data + text.size - 3);
        return PARSED;
    }
    const enum meter_decimal sign = unclear ? n->decimal : decimal_sign(&signs);
    if (unclear && sign == METER_DECIMAL_ASK) {
        return AMBIGUOUS;
    }
    /* The mantissa of 1,250E+03 has no thousands. */
    const bool comma = sign == METER_DECIMAL_ASK ? memchr(text.data, ',', text.size) != NULL
                                                 : sign == METER_DECIMAL_COMMA;
    return number_parse(text, comma ? ',' : '.', &d) && print_decimal(d, ret) ? PARSED : NO_NUMBER;
}

/* False if the result has too many digits. */
static bool scale_number(char number[DECIMAL_TEXT_MAX], int32_t exponent)
{
    struct decimal d;
    if (exponent == 0) {
        return true;
    }
    if (!decimal_parse(bytes_text(number), &d)) {
        return false;
    }
    d.exponent += exponent;
    return print_decimal(d, number);
}

/* Leaves the unit as it is written, for the caller's type check. */
static json_t *verbatim_amount(const char *number, struct bytes unit)
{
    const struct bytes rest = skip(unit, EURO);
    return json_sprintf("%s %s%.*s", number, rest.size < unit.size ? "EUR" : "", (int)rest.size,
                        (const char *)rest.data);
}

/* `number` is NULL if the cell has none. */
static json_t *integer_value(const struct list *l, struct duration_cell c, char *number,
                             const struct list_notation *n)
{
    struct decimal d;
    int64_t converted = 0;
    if (number != NULL && !scale_number(number, n->unit.column.exponent)) {
        return text_value(c.cell->text);
    }
    c.number = number != NULL && decimal_parse(bytes_text(number), &d) ? &d : NULL;
    const enum duration_end end = n->duration.wanted == TIME_UNSTATED
                                      ? DURATION_AS_WRITTEN
                                      : list_duration_of_cell(l, &n->duration, &c, &converted);
    if (end != DURATION_AS_WRITTEN) {
        return end == DURATION_CONVERTED ? json_integer(converted) : NULL;
    }
    return literal_value(number != NULL && c.own.size == 0 ? bytes_text(number) : c.cell->text);
}

static json_t *number_value(const struct list *l, const struct row *row, const struct cell *cell,
                            const struct list_argument *type, const struct list_notation *n)
{
    char number[DECIMAL_TEXT_MAX] = "";
    struct bytes unit;
    const enum parsed parsed =
        parse_number(split_amount(cell->text, &unit), cell->number, n, number);
    if (parsed == AMBIGUOUS) {
        find_fault(l->findings, LIST_AT(l, row), cell->text,
                   "this number may have decimals or thousands; give --decimal point or comma");
        findings_suggest(l->findings, "decimal", NULL);
        return NULL;
    }
    if (type->kind == CELL_INT) {
        const struct duration_cell c = {.row = row, .cell = cell, .own = unit};
        return integer_value(l, c, parsed == PARSED ? number : NULL, n);
    }
    if (parsed == NO_NUMBER) {
        return text_value(cell->text);
    }
    const struct bytes expected = n->unit.expected;
    if (expected.size == 0 ||
        (unit.size > 0 && !bytes_equal(unit, expected) && !list_is_unit(unit, expected))) {
        json_t *amount = verbatim_amount(number, unit);
        return amount == NULL ? text_value(cell->text) : amount;
    }
    struct stated_unit stated;
    if (!list_unit_of_cell(l, row, cell, unit, &n->unit, &stated)) {
        return NULL;
    }
    const bool shows_percent = cell->format != NULL && strchr(cell->format->text, '%') != NULL;
    if (cell->number && !shows_percent && !n->never_grouped && strcmp(stated.name, "pct") == 0 &&
        (strncmp(number, "0.", 2) == 0 || strcmp(number, "1") == 0)) {
        find_fault(l->findings, LIST_AT(l, row), cell->text,
                   "a workbook stores 20 percent as 0.2; enter this value as text, as in '20 pct'");
        return NULL;
    }
    return scale_number(number, stated.exponent)
               ? json_sprintf("%s %s%s%s", number, stated.name, stated.per[0] == '\0' ? "" : "/",
                              stated.per)
               : text_value(cell->text);
}

static bool check_order(const struct list *l, const struct row *row, const struct cell *cell,
                        enum meter_dates order)
{
    if (order == METER_DATES_ASK && moment_doubtful(cell->text)) {
        find_fault(l->findings, LIST_AT(l, row), cell->text,
                   "the order of day and month is unclear; write YYYY-MM-DD, or give --dates dmy "
                   "or mdy");
        findings_suggest(l->findings, "dates", NULL);
        return false;
    }
    return true;
}

/* A browser's date field makes 0026 of 26. Programs write the calendar's first day for "always". */
static bool check_year(const struct list *l, const struct row *row, const struct cell *cell,
                       enum meter_dates order)
{
    struct moment m;
    char day[CIVIL_DATE_TEXT_MAX];
    if (moment_parse(cell, order, l->date1904, &m) && m.date && day_text(m.s, day) &&
        day[0] == '0' && strcmp(day, "0001-01-01") != 0) {
        find_fault(l->findings, LIST_AT(l, row), cell->text,
                   "this year is before 1000; write it in full, as in 2026-07-31");
        return false;
    }
    return list_check_short_year(l, row, cell);
}

static json_t *date_value(const struct list *l, const struct row *row, const struct cell *cell,
                          enum meter_dates order)
{
    char day[CIVIL_DATE_TEXT_MAX];
    if (!check_order(l, row, cell, order) || !check_year(l, row, cell, order)) {
        return NULL;
    }
    return list_date(l, cell, order, day) ? json_string(day) : text_value(cell->text);
}

/* A time with an offset stays as it is written, fractions included. */
static json_t *time_value(const struct list *l, const struct row *row, const struct cell *cell,
                          const struct list_argument *type, enum meter_dates order)
{
    struct moment m;
    int64_t utc_s = 0;
    char day[CIVIL_DATE_TEXT_MAX];
    if (!check_order(l, row, cell, order) || !check_year(l, row, cell, order)) {
        return NULL;
    }
    if (!moment_parse(cell, order, l->date1904, &m) || !m.date || (!m.time && !m.whole) || m.span ||
        m.absolute) {
        return text_value(cell->text);
    }
    const enum zone_times times = zone_instant(type->zone, m.s, &utc_s);
    if (!type->has_zone) {
        find_fault(
            l->findings, LIST_AT(l, row), cell->text,
            "the contract names no time zone; write the offset, as in 2026-10-25T02:30:00+02:00");
        return NULL;
    }
    if (times != ZONE_ONCE) {
        find_fault(l->findings, LIST_AT(l, row), cell->text,
                   "the clocks skip or repeat this time; write the offset, as in "
                   "2026-10-25T02:30:00+02:00");
        return NULL;
    }
    const int64_t number = (utc_s / SECONDS_PER_DAY) - (utc_s % SECONDS_PER_DAY < 0);
    const int second = (int)(utc_s - (number * SECONDS_PER_DAY));
    return civil_day_valid(number) && civil_day_print((int32_t)number, day) > 0
               ? json_sprintf("%sT%02d:%02d:%02dZ", day, second / 3600, second / 60 % 60,
                              second % 60)
               : text_value(cell->text);
}

/* One of a fixed set of words, in any letter case; directions also in other languages. */
static json_t *word_value(struct bytes text, const struct list_argument *type)
{
    static const char *const SIDES[] = {
        [METER_ASK] = "", [METER_CONSUMES] = "used", [METER_PRODUCES] = "made"};
    const struct bytes side = bytes_text(SIDES[member_side(text)]);
    struct bytes found = text;
    for (uint32_t i = 0; i < type->word_count; i++) {
        const struct bytes word = type->words[i];
        if (bytes_equal(word, text)) {
            return text_value(text);
        }
        if ((side.size > 0 && bytes_equal(word, side)) ||
            (word.size == text.size &&
             strncasecmp((const char *)word.data, (const char *)text.data, text.size) == 0)) {
            found = word;
        }
    }
    return text_value(found);
}

static json_t *party_value(struct bytes text)
{
    char name[NAME_BYTES_MAX] = "";
    for (size_t i = 0; i < text.size && i < sizeof name; i++) {
        name[i] = (char)tolower(text.data[i]);
    }
    return text_value(text.size > sizeof name ? text : bytes_of(name, text.size));
}

static json_t *bool_value(struct bytes text)
{
    if (list_text_is(text, "true|yes|1|wahr|ja|vrai|oui|waar")) {
        return json_true();
    }
    return list_text_is(text, "false|no|0|falsch|nein|faux|non|onwaar|nee") ? json_false()
                                                                            : text_value(text);
}

json_t *list_value(const struct list *l, const struct row *row, const struct cell *cell,
                   const struct list_argument *type, const struct list_notation *n)
{
    const struct bytes text = cell->text;
    const enum list_kind kind = type->kind;
    if (!check_controls(l, row, text)) {
        return NULL;
    }
    if (kind == CELL_STRING || kind == CELL_PARTY) {
        if (text.size == 0 || !list_check_digits(l, row, text)) {
            return NULL;
        }
        return kind == CELL_PARTY ? party_value(text) : word_value(text, type);
    }
    if (number_blank(text)) {
        return NULL;
    }
    if (kind == CELL_INT || kind == CELL_AMOUNT) {
        return number_value(l, row, cell, type, n);
    }
    if (kind == CELL_DATE) {
        return date_value(l, row, cell, n->dates);
    }
    if (kind == CELL_TIME) {
        return time_value(l, row, cell, type, n->dates);
    }
    if (kind == CELL_BOOL) {
        return bool_value(text);
    }
    return kind == CELL_LIST || kind == CELL_RECORD ? literal_value(text) : text_value(text);
}
