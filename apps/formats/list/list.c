#include "apps/formats/list/list.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>

#include "apps/formats/table/number.h"
#include "apps/formats/table/stored_text.h"
#include "apps/formats/table/table_file.h"
#include "base/mem.h"
#include "input/csv_cell.h"

enum { ROWS_STEP = 1024, ALLOCATION_OVERHEAD = 16 };

/* A C string would end there. NUL bytes that only pad a cell lose nothing. */
static bool has_text_after_nul(struct bytes text)
{
    for (size_t i = 1; i < text.size; i++) {
        if (text.data[i - 1] == '\0' && text.data[i] != '\0') {
            return true;
        }
    }
    return false;
}

void list_check_nul(const struct list *l, uint32_t column)
{
    for (size_t i = 0; i < l->count; i++) {
        const struct bytes text = list_text(&l->rows[i], column);
        if (has_text_after_nul(text)) {
            find_fault(l->findings, LIST_AT(l, &l->rows[i]), text,
                       "this cell contains an invisible control character; enter it again");
        }
    }
}

struct loading {
    struct list *list;
    struct table table;
};

static bool keep_row(void *ctx, const struct row *row)
{
    const struct loading *loading = ctx;
    struct list *l = loading->list;
    if (l->count == 0 && loading->table.sheet != NULL) {
        l->sheet = arena_copy(&l->arena, bytes_text(loading->table.sheet));
    }
    l->bytes += sizeof *row + (row->count * sizeof *row->cells);
    for (size_t i = 0; i < row->count; i++) {
        l->bytes += row->cells[i].text.size + ALLOCATION_OVERHEAD;
        l->bytes += row->cells[i].format == NULL ? 0 : sizeof(struct number_format);
    }
    if (l->bytes > LIST_BYTES_MAX) {
        find_fault(l->findings, LIST_AT(l, row), bytes_of(NULL, 0),
                   "the list is too large; split it before this row");
        return false;
    }
    struct cell *cells = arena_new(&l->arena, row->count, sizeof *cells);
    for (size_t i = 0; i < row->count; i++) {
        cells[i] = row->cells[i];
        cells[i].text = arena_copy(&l->arena, csv_original_text(table_formula_text(cells[i].text)));
        if (cells[i].format != NULL) {
            struct number_format *format = arena_new(&l->arena, 1, sizeof *format);
            *format = *cells[i].format;
            cells[i].format = format;
        }
    }
    if (l->count % ROWS_STEP == 0) {
        l->rows = mem_resize(l->rows, l->count + ROWS_STEP, sizeof *l->rows);
    }
    l->rows[l->count++] = (struct row){.cells = cells, .count = row->count, .line = row->line};
    return true;
}

bool list_read(const char *path, struct findings *f, struct list *ret)
{
    return list_read_people(path, NULL, f, ret);
}

bool list_read_people(const char *path, const char *contract, struct findings *f, struct list *ret)
{
    struct loading loading = {.list = ret};
    const size_t errors = f->fault_count;
    *ret = (struct list){.path = path, .findings = f};
    arena_init(&ret->arena, (size_t)3 * LIST_BYTES_MAX);
    file_rows(path, stored_text_is_at(path, contract), &loading.table, f, keep_row, &loading);
    ret->workbook = loading.table.separator == '\0';
    ret->date1904 = loading.table.date1904;
    return f->fault_count == errors;
}

struct bytes list_text(const struct row *row, uint32_t column)
{
    return column < row->count && row->cells[column].text.size > 0 ? row->cells[column].text
                                                                   : bytes_text("");
}

bool list_text_is(struct bytes text, const char *words)
{
    const struct cell cell = {.text = text};
    return text.size > 0 && row_find(&(struct row){.cells = &cell, .count = 1}, words) == 0;
}

bool list_text_has(struct bytes text, const char *words)
{
    char folded[HEADING_MAX];
    char padded[HEADING_MAX + 2];
    char word[HEADING_MAX];
    (void)snprintf(padded, sizeof padded, " %s ", words_fold(text, folded));
    while (*words != '\0') {
        const size_t size = strcspn(words, "|");
        (void)snprintf(word, sizeof word, " %.*s ", (int)size, words);
        if (strstr(padded, word) != NULL) {
            return true;
        }
        words += size + (words[size] == '|');
    }
    return false;
}

bool list_has_values(const struct list *l, uint32_t column)
{
    for (size_t i = 0; i < l->count; i++) {
        if (!number_blank(list_text(&l->rows[i], column))) {
            return true;
        }
    }
    return false;
}

static bool rows_equal(const struct row *a, const struct row *b)
{
    for (uint32_t i = 0; i < a->count || i < b->count; i++) {
        if (!bytes_equal(list_text(a, i), list_text(b, i))) {
            return false;
        }
    }
    return true;
}

/* A label, and otherwise only figures: "Total" may also be the name of a company. */
static bool is_total(const struct row *row)
{
    for (uint32_t i = 1; i < row->count; i++) {
        if (isalpha(list_text(row, i).data[0])) {
            return false;
        }
    }
    return list_text_is(list_text(row, 0), "total|totals|sum|summe|gesamt|somme|totaal");
}

static void keep_titles(struct list *l, size_t count)
{
    l->titles = arena_new(&l->arena, count + 1, sizeof *l->titles);
    l->title_count = count;
    for (size_t i = 0; i < count; i++) {
        l->titles[i] = l->rows[i];
        find_note(l->findings, LIST_AT(l, &l->rows[i]), list_text(&l->rows[i], 0),
                  "this row is above the header and is taken for a title");
    }
}

bool list_find_header(struct list *l, list_score *score, void *ctx)
{
    size_t best = 0;
    size_t at = 0;
    for (size_t i = 0; i < l->count && i <= LIST_TITLE_ROWS_MAX; i++) {
        const size_t points = score(ctx, &l->rows[i]);
        if (points > best) {
            best = points;
            at = i;
        }
    }
    if (best == 0) {
        return false;
    }
    size_t kept = 0;
    l->header = l->rows[at];
    keep_titles(l, at);
    for (size_t i = at + 1; i < l->count; i++) {
        const struct row row = l->rows[i];
        if (i + 1 == l->count && kept > 0 && is_total(&row)) {
            find_note(l->findings, LIST_AT(l, &row), list_text(&row, 0),
                      "this row is skipped as a total");
        } else if (rows_equal(&row, &l->header)) {
            find_note(l->findings, LIST_AT(l, &row), list_text(&row, 0),
                      "this row repeats the header and is skipped");
        } else {
            l->rows[kept++] = row;
        }
    }
    l->count = kept;
    return true;
}

bool list_ends_short(const struct list *l)
{
    size_t full = 0;
    while (full < l->count && l->rows[full].count >= l->header.count) {
        full++;
    }
    return !l->workbook && full + 1 == l->count;
}

/* In UTF-16, a zero byte may follow it. */
static bool ends_with_line_break(const char *path)
{
    char end[2] = {0};
    FILE *file = fopen(path, "rbe");
    if (file == NULL) {
        return false;
    }
    const bool is_read = fseek(file, -2, SEEK_END) == 0 && fread(end, sizeof end, 1, file) == 1;
    (void)fclose(file);
    const char last = end[end[1] != '\0'];
    return is_read && (last == '\n' || last == '\r');
}

void list_check_not_cut_off(const struct list *l)
{
    if (list_ends_short(l) && !ends_with_line_break(l->path)) {
        find_fault(l->findings, LIST_AT(l, &l->rows[l->count - 1]), bytes_of(NULL, 0),
                   "the file seems to be cut off in this row; save it again, or, if it is "
                   "complete, end it with a line break");
    }
}

void list_done(struct list *l)
{
    free(l->rows);
    arena_done(&l->arena);
    *l = (struct list){0};
}
