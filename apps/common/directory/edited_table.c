#include "apps/common/directory/edited_table.h"

#include <ctype.h>
#include <stdlib.h>

#include "apps/common/directory/list_edits.h"
#include "apps/common/people/people_table.h"
#include "apps/common/people/row_copy.h"
#include "apps/formats/list/members.h"
#include "apps/formats/table/meter_number.h"
#include "apps/formats/table/number.h"
#include "base/mem.h"
#include "input/json_access.h"

/* clang-format off */
static const char *const HEADINGS[] = {
    "meter", "price", "side", "since", "last day", "price since", "VAT rate", "consumer price",
    "opening balance", "opening day",
    /* In the order of MEMBER_TERM_COLUMNS. */
    "key since", "share", "rank", "rounds", "tax since", "VAT exemption", "excise", "schedule",
    "markup", "lowest price", "highest price", "invoice prefix", "first number"};
/* clang-format on */

enum { METER, PRICE, SIDE, SINCE, LAST_DAY };
enum { FIRST_TERM = 10, METER_COLUMNS = FIRST_TERM + MEMBER_TERMS };

static_assert(sizeof HEADINGS / sizeof *HEADINGS == METER_COLUMNS, "one for each column");

struct meter_columns {
    uint32_t at[METER_COLUMNS];
};

static struct meter_columns find_columns(const struct row *header)
{
    const struct member_columns m = member_columns_find(header);
    struct meter_columns found = {{m.meter, m.price, m.side, m.since, m.last_day, m.price_since,
                                   m.vat_rate, m.consumer_price, m.opening_balance, m.opening_day}};
    for (size_t i = FIRST_TERM; i < METER_COLUMNS; i++) {
        found.at[i] = NO_COLUMN;
    }
    for (uint32_t i = 0; i < header->count; i++) {
        const struct member_term *term = member_term_of(list_text(header, i));
        if (term != NULL) {
            found.at[FIRST_TERM + (term - MEMBER_TERM_COLUMNS)] = i;
        }
    }
    return found;
}

const char *edited_table_meter_heading(const char *heading)
{
    const struct cell cell = {.text = bytes_text(heading)};
    const struct meter_columns found = find_columns(&(struct row){.cells = &cell, .count = 1});
    for (size_t i = 0; i < METER_COLUMNS; i++) {
        if (found.at[i] == 0) {
            /* A unit in the heading would be lost. */
            return strchr(heading, '(') == NULL ? HEADINGS[i] : NULL;
        }
    }
    return NULL;
}

bool edited_table_is_day_of_span(const char *heading)
{
    return strcmp(heading, HEADINGS[SINCE]) == 0 || strcmp(heading, HEADINGS[LAST_DAY]) == 0;
}

static bool has_meter(const struct row *row, const struct meter_columns *c, const char *meter,
                      bool produces)
{
    return number_blank(list_text(row, c->at[PRICE])) != produces &&
           bytes_equal(meter_number_key(list_text(row, c->at[METER])),
                       meter_number_key(bytes_text(meter)));
}

/* ---- applying ---- */

struct patching {
    struct people_table *table;
    const char *contract;
    struct meter_columns columns;
    bool is_upload;
};

static void set_meter_cell(struct patching *p, size_t row, size_t column, const char *text)
{
    if (p->columns.at[column] == NO_COLUMN) {
        p->columns.at[column] = people_table_add_column(p->table, bytes_text(HEADINGS[column]));
    }
    people_table_set(p->table, row, p->columns.at[column], text);
}

static bool had_value(const json_t *cell, struct bytes text)
{
    const json_t *earlier = json_object_get(cell, "was");
    for (size_t i = 0; i < json_array_size(earlier); i++) {
        if (bytes_equal(text, bytes_text(json_string_value(json_array_get(earlier, i))))) {
            return true;
        }
    }
    return false;
}

static size_t row_at(const json_t *rows, size_t i)
{
    return (size_t)json_integer_value(json_array_get(rows, i));
}

static bool is_row_of(const struct patching *p, size_t row, const json_t *meter)
{
    return has_meter(&p->table->list.rows[row], &p->columns, json_get_text_or_null(meter, "meter"),
                     json_get_bool(meter, "produces"));
}

/* The last row of this meter, else one of hers without a meter, else SIZE_MAX. */
static size_t find_row(const struct patching *p, const json_t *rows, const json_t *meter,
                       bool *ret_has_meter)
{
    size_t vacant = SIZE_MAX;
    for (size_t i = json_array_size(rows); i-- > 0;) {
        const size_t at = row_at(rows, i);
        const struct row *row = &p->table->list.rows[at];
        *ret_has_meter = is_row_of(p, at, meter);
        if (*ret_has_meter) {
            return at;
        }
        if (number_blank(list_text(row, p->columns.at[METER]))) {
            vacant = at;
        }
    }
    *ret_has_meter = false;
    return vacant;
}

/* The row may be the only one that has her name and address. */
static void hand_over_cells(struct patching *p, size_t from, size_t to)
{
    struct list *l = &p->table->list;
    for (uint32_t i = 0; i < l->rows[from].count; i++) {
        const struct bytes text = list_text(&l->rows[from], i);
        if (text.size > 0 && list_text(&l->rows[to], i).size == 0) {
            people_table_copy(p->table, from, to, i);
        }
    }
}

/* She keeps one row, if need be without a meter. */
static void remove_meter(struct patching *p, json_t *rows, json_t *meter)
{
    for (size_t i = json_array_size(rows); i-- > 0;) {
        const size_t row = row_at(rows, i);
        if (!is_row_of(p, row, meter)) {
            continue;
        }
        list_edits_mark(meter);
        for (size_t k = 0; k < METER_COLUMNS; k++) {
            if (p->columns.at[k] != NO_COLUMN) {
                set_meter_cell(p, row, k, "");
            }
        }
        if (json_array_size(rows) > 1) {
            json_array_remove(rows, i);
            hand_over_cells(p, row, row_at(rows, 0));
            p->table->parties[row] = ""; /* nobody's, so people_table_keep drops it */
        }
    }
}

static void apply_cell(struct patching *p, size_t row, size_t column, json_t *meter, bool is_new)
{
    json_t *cell = json_object_get(json_object_get(meter, "cells"), HEADINGS[column]);
    const char *is = json_get_text_or_null(cell, "is");
    const struct bytes text = list_text(&p->table->list.rows[row], p->columns.at[column]);
    if (is != NULL && !bytes_equal(text, bytes_text(is)) && (is_new || had_value(cell, text))) {
        set_meter_cell(p, row, column, is);
        list_edits_mark(cell);
    }
}

/* Whether an uploaded file has the edited last day in some span, after which the meter returns. */
static bool has_last_day(const struct patching *p, const json_t *rows, const json_t *meter)
{
    const json_t *cell = json_object_get(json_object_get(meter, "cells"), HEADINGS[LAST_DAY]);
    const struct bytes day = bytes_text(json_get_text(cell, "is"));
    for (size_t i = 0; i < json_array_size(rows) && p->is_upload && day.size > 0; i++) {
        const size_t at = row_at(rows, i);
        if (is_row_of(p, at, meter) &&
            bytes_equal(list_text(&p->table->list.rows[at], p->columns.at[LAST_DAY]), day)) {
            return true;
        }
    }
    return false;
}

/* A meter that has returned has a row for each span. They differ only in their days. */
static void apply_meter(struct patching *p, const char *name, json_t *rows, json_t *meter)
{
    if (json_get_bool(meter, "removed")) {
        remove_meter(p, rows, meter);
        return;
    }
    bool is_there = false;
    size_t row = find_row(p, rows, meter, &is_there);
    if (!is_there && !json_get_bool(meter, "added")) {
        return;
    }
    if (row == SIZE_MAX) {
        row = people_table_add_row(p->table, p->contract, name);
        json_array_append_new(rows, json_integer((json_int_t)row));
    }
    if (!is_there) {
        set_meter_cell(p, row, METER, json_get_text_or_null(meter, "meter"));
        list_edits_mark(meter);
    }
    for (size_t i = 0; i < json_array_size(rows); i++) {
        const size_t at = row_at(rows, i);
        for (size_t k = METER + 1; k < METER_COLUMNS; k++) {
            if (k == LAST_DAY && has_last_day(p, rows, meter)) {
                continue;
            }
            if (at == row || (k != SINCE && k != LAST_DAY && is_row_of(p, at, meter))) {
                apply_cell(p, at, k, meter, !is_there);
            }
        }
    }
}

static void apply_person(struct patching *p, const struct person *was, const struct person *is,
                         json_t *rows, const json_t *record)
{
    const char *name = is->cells[PEOPLE_PARTY];
    const struct person nobody = people_blank(name);
    const json_t *meters = json_object_get(record, "meters");
    if (json_array_size(rows) == 0) {
        const size_t row = people_table_add_row(p->table, p->contract, name);
        json_array_append_new(rows, json_integer((json_int_t)row));
    }
    for (size_t i = 0; i < json_array_size(rows); i++) {
        people_table_set_person(p->table, row_at(rows, i), was != NULL ? was : &nobody, is);
    }
    for (size_t i = 0; i < json_array_size(meters) && p->table->numbered; i++) {
        apply_meter(p, name, rows, json_array_get(meters, i));
    }
}

static void apply(struct patching *p, json_t *edits, struct people *people)
{
    const char *party;
    const json_t *record;
    struct people in_file;
    json_auto_t *rows = json_object(); /* of each edited person */
    people_init(&in_file);
    json_object_foreach(edits, party, record)
    {
        const struct person *was = people_find(people, list_edits_name(party, record));
        json_object_set_new(rows, list_edits_name(party, record), json_array());
        if (was != NULL) {
            people_add(&in_file, was);
        }
    }
    list_edits_apply(edits, people, NULL);
    people_table_keep(p->table, people);
    for (size_t i = 0; i < p->table->list.count; i++) {
        json_t *hers = json_object_get(rows, p->table->parties[i]);
        if (hers != NULL) {
            json_array_append_new(hers, json_integer((json_int_t)i));
        }
    }
    json_object_foreach(edits, party, record)
    {
        const char *name = list_edits_name(party, record);
        const struct person *is = people_find(people, name);
        if (is != NULL) {
            apply_person(p, people_find(&in_file, name), is, json_object_get(rows, name), record);
        }
    }
    people_table_keep(p->table, people);
    people_done(&in_file);
}

static struct people_table *read_patched(const char *path, const char *contract, json_t *edits,
                                         bool is_upload, struct findings *f)
{
    struct people_table *ret = mem_new(1, sizeof *ret);
    struct people people;
    const size_t errors = f->fault_count;
    people_read_table(path, contract, &people, ret, f);
    if (f->fault_count == errors) {
        struct patching p = {ret, contract, find_columns(&ret->list.header), is_upload};
        apply(&p, edits, &people);
    }
    people_done(&people);
    ret->list.findings = NULL;
    return ret;
}

struct people_table *edited_table_read(const char *path, const char *contract, json_t *edits,
                                       struct findings *f)
{
    return read_patched(path, contract, edits, false, f);
}

void edited_table_mark_upload(const char *path, const char *contract, json_t *edits)
{
    struct findings reported = {0};
    edited_table_free(read_patched(path, contract, edits, true, &reported));
    findings_done(&reported);
}

void edited_table_free(struct people_table *t)
{
    if (t != NULL) {
        list_done(&t->list);
        free((void *)t->parties);
        free(t);
    }
}

void edited_table_write(const struct people_table *t, struct buf *out)
{
    row_copy_heading(&t->list, out);
    for (size_t i = 0; i < t->list.count; i++) {
        row_copy(&t->list, &t->list.rows[i], t->columns[PEOPLE_SIGNED], t->dates, out);
    }
}

bool edited_table_has_member_numbers(const struct people_table *t)
{
    return t->numbered;
}

json_t *edited_table_report_kept(json_t *edits, struct findings *f)
{
    json_t *numbers = json_array();
    const char *party;
    const json_t *record;
    json_object_foreach(edits, party, record)
    {
        const json_t *meters = json_object_get(record, "meters");
        JSON_EACH (meter, meters) {
            bool is_kept = list_edits_is_marked(meter);
            for (size_t k = 0; k < METER_COLUMNS; k++) {
                is_kept |= list_edits_is_marked(
                    json_object_get(json_object_get(meter, "cells"), HEADINGS[k]));
            }
            if (is_kept) {
                json_array_append(numbers, json_object_get(meter, "meter"));
                find_note(f, NULL, bytes_text(json_get_text_or_null(meter, "meter")),
                          "the file lacks a later edit of this meter, which stays in the list");
            }
        }
    }
    return numbers;
}

/* ---- queries ---- */

json_t *edited_table_meters(const struct people_table *t, const char *name)
{
    const struct meter_columns c = find_columns(&t->list.header);
    json_t *meters = json_array();
    for (size_t i = 0; i < t->list.count && t->numbered; i++) {
        const struct row *row = &t->list.rows[i];
        if (t->parties[i] == NULL || strcmp(t->parties[i], name) != 0 ||
            number_blank(list_text(row, c.at[METER]))) {
            continue;
        }
        json_t *meter = json_object();
        for (size_t k = 0; k < METER_COLUMNS; k++) {
            const struct bytes text = list_text(row, c.at[k]);
            if (!number_blank(text)) {
                json_object_set_new(meter, HEADINGS[k],
                                    json_stringn((const char *)text.data, text.size));
            }
        }
        json_array_append_new(meters, meter);
    }
    return meters;
}

json_t *edited_table_meter_columns(const struct people_table *t)
{
    const struct meter_columns c = find_columns(&t->list.header);
    json_t *headings = json_array();
    for (size_t i = 0; i < METER_COLUMNS && t->numbered; i++) {
        if (c.at[i] != NO_COLUMN) {
            json_array_append_new(headings, json_string(HEADINGS[i]));
        }
    }
    return headings;
}

static void fold_meter(struct bytes cell, char ret[static PEOPLE_CELL_MAX + 1])
{
    uint8_t joined[PEOPLE_CELL_MAX];
    size_t size = 0;
    for (size_t i = 0; i < cell.size && size < sizeof joined; i++) {
        if (cell.data[i] != ' ') {
            joined[size++] = cell.data[i];
        }
    }
    const struct bytes key = meter_number_key(bytes_of(joined, size));
    for (size_t i = 0; i < key.size; i++) {
        if (isalnum(key.data[i])) {
            *ret++ = (char)tolower(key.data[i]);
        }
    }
    *ret = '\0';
}

static bool is_same_meter(struct bytes a, struct bytes b)
{
    char folded[2][PEOPLE_CELL_MAX + 1];
    fold_meter(a, folded[0]);
    fold_meter(b, folded[1]);
    return strcmp(folded[0], folded[1]) == 0;
}

bool edited_table_same_meter(const char *a, const char *b)
{
    return is_same_meter(bytes_text(a), bytes_text(b));
}

/* Days in another notation than YYYY-MM-DD are left to the import of the list. */
static bool holds_from(const struct row *row, const struct meter_columns *c, const char *since)
{
    const struct bytes end = list_text(row, c->at[LAST_DAY]);
    int32_t first = CIVIL_DAY_MIN;
    int32_t last = 0;
    int32_t day = 0;
    if (end.size == 0) {
        return true;
    }
    if (civil_day_parse(end, &last) != NUM_OK ||
        civil_day_parse(bytes_text(since), &day) != NUM_OK) {
        return false;
    }
    const bool is_cancelled =
        civil_day_parse(list_text(row, c->at[SINCE]), &first) == NUM_OK && last < first;
    return day <= last && !is_cancelled;
}

const char *edited_table_other_holder(const struct people_table *t, const char *name,
                                      const char *meter, bool produces, const char *since)
{
    const struct meter_columns c = find_columns(&t->list.header);
    for (size_t i = 0; i < t->list.count; i++) {
        const struct row *row = &t->list.rows[i];
        if (t->parties[i] != NULL && strcmp(t->parties[i], name) != 0 &&
            number_blank(list_text(row, c.at[PRICE])) != produces &&
            is_same_meter(list_text(row, c.at[METER]), bytes_text(meter)) &&
            holds_from(row, &c, since)) {
            return t->parties[i];
        }
    }
    return NULL;
}
