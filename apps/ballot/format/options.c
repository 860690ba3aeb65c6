#include "apps/ballot/format/options.h"

#include <stdlib.h>

#include "apps/ballot/format/ballot.h"
#include "apps/formats/list/further_columns.h"
#include "apps/formats/list/values.h"
#include "input/json_access.h"

#define DIGITS "0123456789"

/* As in the contract. */
enum { NAME_BYTES_MAX = 200, FULL_NAME_BYTES_MAX = 2000, ABOUT_BYTES_MAX = 600, CURRENCY_SIZE = 3 };
enum { AMOUNT_DIGITS_MAX = 11 }; /* sums stay exact in JavaScript */
enum column { NAME, COST, ABOUT, COLUMNS };

static const char *const HEADINGS[COLUMNS] = {
    [NAME] = BALLOT_HEADINGS_NAME,
    [COST] = "cost|costs|amount|budget|cout|montant|kosten|bedrag|betrag",
    [ABOUT] = "description|about|descriptif|beschrijving|omschrijving|beschreibung",
};

struct reader {
    struct list list;
    const struct further_answers *further;
    struct list_notation notation;
    uint32_t columns[COLUMNS];
    char currency[CURRENCY_SIZE + 1];
    json_t *options, *full_names;
};

static bool heads(const struct cell *cell, enum column c)
{
    return list_text_is(cell->text, HEADINGS[c]) ||
           (c == COST && list_heading_unit(cell->text, HEADINGS[c]).size > 0);
}

static size_t score_header(void *ctx, const struct row *row)
{
    struct reader *r = ctx;
    size_t found = 0;
    for (enum column c = 0; c < COLUMNS; c++) {
        r->columns[c] = NO_COLUMN;
        for (uint32_t i = 0; i < row->count; i++) {
            if (heads(&row->cells[i], c)) {
                r->columns[c] = i;
            }
        }
        found += r->columns[c] != NO_COLUMN;
    }
    return r->columns[NAME] != NO_COLUMN ? found : 0;
}

static void check_header(struct reader *r)
{
    const struct row shown = further_columns_hide(&r->list, r->further);
    const struct row *header = &shown;
    struct findings *f = r->list.findings;
    (void)score_header(r, header);
    for (uint32_t i = 0; i < header->count; i++) {
        const struct bytes text = header->cells[i].text;
        enum column c = 0;
        while (c < COLUMNS && !heads(&header->cells[i], c)) {
            c++;
        }
        if (c < COLUMNS && r->columns[c] != i) {
            find_fault(f, LIST_AT(&r->list, header), text,
                       "another column means the same; rename the one that is not meant");
        }
    }
    if ((r->columns[COST] != NO_COLUMN) != (r->currency[0] != '\0')) {
        find_fault(f, LIST_AT(&r->list, header), bytes_text(""),
                   "a column 'cost' and --budget go together; without both, options fill --seats");
    }
}

/* "12.5 EUR" in hundredths, or -1. The first amount sets the currency. */
static int64_t parse_amount(const char *text, char currency[CURRENCY_SIZE + 1])
{
    const size_t digits = strspn(text, DIGITS);
    if (digits == 0 || digits > AMOUNT_DIGITS_MAX) {
        return -1;
    }
    int64_t hundredths = 100 * strtoll(text, NULL, 10);
    const char *at = text + digits + (text[digits] == '.');
    for (int64_t weight = 10; weight > 0 && *at >= '0' && *at <= '9'; weight /= 10) {
        hundredths += weight * (*at++ - '0');
    }
    at += strspn(at, "0 ");
    if (strlen(at) != CURRENCY_SIZE || strspn(at, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") != CURRENCY_SIZE ||
        (currency[0] != '\0' && strcmp(currency, at) != 0)) {
        return -1;
    }
    memcpy(currency, at, CURRENCY_SIZE + 1);
    return hundredths;
}

static int64_t read_amount(struct reader *r, const struct row *row, uint32_t column)
{
    const struct cell blank = {.text = bytes_text("")};
    const struct cell *cell = column < row->count ? &row->cells[column] : &blank;
    const struct list_argument type = {.kind = CELL_AMOUNT};
    json_auto_t *value = list_value(&r->list, row, cell, &type, &r->notation);
    const int64_t amount =
        json_is_string(value) ? parse_amount(json_string_value(value), r->currency) : -1;
    if (amount < 0) {
        find_fault(r->list.findings, LIST_AT(&r->list, row), cell->text,
                   "expected an amount such as 1200 %s", r->currency[0] ? r->currency : "EUR");
    }
    return amount;
}

/* The archive has this name. Its number keeps options with the same beginning apart. */
static json_t *short_name(struct bytes name, size_t no)
{
    size_t size = NAME_BYTES_MAX - strlen("… (250)");
    if (name.size <= NAME_BYTES_MAX) {
        return json_stringn((const char *)name.data, name.size);
    }
    while (size > 0 && (name.data[size] & 0xC0) == 0x80) {
        size--;
    }
    return json_sprintf("%.*s… (%zu)", (int)size, (const char *)name.data, no + 1);
}

static void read_option(struct reader *r, const struct row *row)
{
    const struct bytes name = list_text(row, r->columns[NAME]);
    const struct bytes about = list_text(row, r->columns[ABOUT]);
    const size_t no = json_array_size(r->options);
    if (name.size == 0 || name.size > FULL_NAME_BYTES_MAX || about.size > ABOUT_BYTES_MAX) {
        find_fault(r->list.findings, LIST_AT(&r->list, row), name,
                   "an option has a name of 1 to %d bytes and a description of at most %d",
                   FULL_NAME_BYTES_MAX, ABOUT_BYTES_MAX);
        return;
    }
    for (const struct row *earlier = r->list.rows; earlier < row; earlier++) {
        if (bytes_equal(name, list_text(earlier, r->columns[NAME]))) {
            find_fault(r->list.findings, LIST_AT(&r->list, row), name,
                       "two options have this name; voters must be able to distinguish them");
        }
    }
    const int64_t cost = r->columns[COST] == NO_COLUMN ? 1 : read_amount(r, row, r->columns[COST]);
    json_t *option = json_pack("{sI so sI}", "no", (json_int_t)no, "name", short_name(name, no),
                               "cost", (json_int_t)cost);
    if (name.size > NAME_BYTES_MAX) {
        json_array_append_new(r->full_names, json_pack("{sI ss%}", "no", (json_int_t)no, "text",
                                                       name.data, name.size));
    }
    if (about.size > 0) {
        json_object_set_new(option, "about", json_stringn((const char *)about.data, about.size));
    }
    json_array_append_new(r->options, option);
}

static void read_options(struct reader *r)
{
    struct list *l = &r->list;
    const struct place file = {.file = l->path};
    if (!list_find_header(l, score_header, r)) {
        find_fault(l->findings, &file, bytes_text(""),
                   "expected the column name, and optionally cost and description");
        return;
    }
    check_header(r);
    list_check_nul(l, r->columns[NAME]);
    list_check_nul(l, r->columns[ABOUT]);
    list_take_unit_row(l, r->columns[COST], bytes_text(r->currency));
    if (!further_columns_apply(l, r->further, r->columns, COLUMNS)) {
        return;
    }
    if (l->count == 0 || l->count > BALLOT_OPTIONS_MAX) {
        find_fault(l->findings, &file, bytes_text(""), "an election has 1 to %d options, not %zu",
                   BALLOT_OPTIONS_MAX, l->count);
    }
    if (l->findings->fault_count > 0) {
        return;
    }
    if (r->columns[COST] != NO_COLUMN) {
        const struct bytes unit =
            list_heading_unit(list_text(&l->header, r->columns[COST]), HEADINGS[COST]);
        list_notation_infer(l, r->columns[COST], false, &r->notation);
        r->notation.unit = list_unit_find(l, r->columns[COST], bytes_text(r->currency), unit);
    }
    for (size_t i = 0; i < l->count; i++) {
        read_option(r, &l->rows[i]);
    }
}

enum meter_decimal ballot_sheet_decimal(const struct ballot_sheet *sheet)
{
    if (sheet->decimal == NULL) {
        return METER_DECIMAL_ASK;
    }
    return strcmp(sheet->decimal, "comma") == 0 ? METER_DECIMAL_COMMA : METER_DECIMAL_POINT;
}

json_t *ballot_options_read(const struct ballot_sheet *sheet, struct findings *f)
{
    struct reader r = {.list = {.path = "--budget", .findings = f},
                       .further = &sheet->further,
                       .notation.decimal = ballot_sheet_decimal(sheet),
                       .options = json_array(),
                       .full_names = json_array()};
    json_t *arguments = json_pack("{so}", "options", r.options);
    if (sheet->budget != NULL) {
        const struct cell typed = {.text = bytes_text(sheet->budget)};
        const struct row row = {.cells = &typed, .count = 1};
        json_set_int(arguments, "budget", read_amount(&r, &row, 0));
    }
    json_set_text(arguments, "currency", r.currency);
    if (f->fault_count == 0 && list_read(sheet->path, f, &r.list)) {
        read_options(&r);
    }
    if (json_array_size(r.full_names) > 0) {
        json_object_set(arguments, "full_names", r.full_names);
    }
    json_decref(r.full_names);
    list_done(&r.list);
    return arguments;
}

const char *ballot_option_name(const json_t *option)
{
    const char *full = json_get_text_or_null(option, "full_name");
    const char *name = full != NULL ? full : json_get_text_or_null(option, "name");
    return name != NULL ? name : "";
}
