#include "apps/formats/list/further_columns.h"

#include <stdio.h>

/* On one line, as an option has it. */
static const char *printable(struct list *l, struct bytes text)
{
    char line[HEADING_MAX];
    return arena_text(&l->arena, words_printable(text, line));
}

static const char *name_of(struct list *l, uint32_t column)
{
    const struct bytes heading = list_text(&l->header, column);
    bool is_unique = heading.size > 0;
    for (uint32_t i = 0; i < l->header.count && is_unique; i++) {
        is_unique = i == column || !bytes_equal(heading, list_text(&l->header, i));
    }
    return is_unique ? printable(l, heading) : arena_printf(&l->arena, "%u", column + 1);
}

/* What follows "NAME=", or NULL. */
static const char *value_for(const char *answer, const char *name)
{
    const size_t size = strlen(name);
    return strncmp(answer, name, size) == 0 && answer[size] == '=' ? answer + size + 1 : NULL;
}

static bool has_name(const char *const *answers, const char *name)
{
    for (; answers != NULL && *answers != NULL; answers++) {
        if (strcmp(*answers, name) == 0) {
            return true;
        }
    }
    return false;
}

/* A `value` of NULL stands for any. */
static bool has_status(const char *const *answers, const char *name, const struct bytes *value)
{
    for (; answers != NULL && *answers != NULL; answers++) {
        const char *named = value_for(*answers, name);
        if (named != NULL && (value == NULL || bytes_equal(*value, bytes_text(named)))) {
            return true;
        }
    }
    return false;
}

struct row further_columns_hide(struct list *l, const struct further_answers *answers)
{
    struct cell *cells = arena_new(&l->arena, l->header.count + 1, sizeof *cells);
    for (uint32_t i = 0; i < l->header.count; i++) {
        cells[i] = l->header.cells[i];
        if (has_name(answers->ignore_column, name_of(l, i))) {
            cells[i].text = bytes_text("");
        }
    }
    return (struct row){.cells = cells, .count = l->header.count, .line = l->header.line};
}

/* The message has the name, so that each column is a finding with its own suggestions. */
static void ask_about_column(const struct list *l, const char *name)
{
    find_fault(
        l->findings, LIST_AT(l, &l->header), bytes_of(NULL, 0),
        "the column '%s' is not read; name it with --ignore-column if it changes nothing, or "
        "with --status-column if it says which rows count",
        name);
    findings_suggest(l->findings, "ignore-column", name);
    findings_suggest(l->findings, "status-column", name);
}

static void ask_about_status(const struct list *l, const struct row *row, const char *name,
                             struct bytes value)
{
    char status[2 * HEADING_MAX];
    (void)snprintf(status, sizeof status, "%s=%.*s", name, (int)value.size,
                   (const char *)value.data);
    find_fault(l->findings, LIST_AT(l, row), bytes_of(NULL, 0),
               "it is not known whether rows with '%s' count; give this text with either "
               "--count-status or --skip-status",
               status);
    findings_suggest(l->findings, "count-status", status);
    findings_suggest(l->findings, "skip-status", status);
}

static void filter_rows(struct list *l, const struct further_answers *answers, uint32_t column,
                        const char *name)
{
    size_t kept = 0;
    for (size_t i = 0; i < l->count; i++) {
        char line[HEADING_MAX];
        const struct row row = l->rows[i];
        const struct bytes value = words_printable(list_text(&row, column), line);
        const bool counts = has_status(answers->count_status, name, &value);
        if (counts == has_status(answers->skip_status, name, &value)) {
            ask_about_status(l, &row, name, value);
        } else if (counts) {
            l->rows[kept++] = row;
        } else {
            find_note(l->findings, LIST_AT(l, &row), value, "this row is skipped for its status");
        }
    }
    l->count = kept;
}

static bool is_read(uint32_t column, const uint32_t *read, size_t read_count)
{
    for (size_t i = 0; i < read_count; i++) {
        if (read[i] == column) {
            return true;
        }
    }
    return false;
}

/* A workbook's rows may reach beyond its header. In CSV, such a cell is a stray separator. */
static size_t count_columns(const struct list *l)
{
    size_t count = l->header.count;
    for (size_t i = 0; i < l->count && l->workbook; i++) {
        count = l->rows[i].count > count ? l->rows[i].count : count;
    }
    return count;
}

bool further_columns_apply(struct list *l, const struct further_answers *answers,
                           const uint32_t *read, size_t read_count)
{
    const size_t faults = l->findings->fault_count;
    const size_t count = count_columns(l);
    for (uint32_t column = 0; column < count; column++) {
        const char *name = name_of(l, column);
        if (has_name(answers->status_column, name) ||
            has_status(answers->count_status, name, NULL) ||
            has_status(answers->skip_status, name, NULL)) {
            filter_rows(l, answers, column, name);
        } else if (!is_read(column, read, read_count) && list_has_values(l, column) &&
                   !has_name(answers->ignore_column, name)) {
            ask_about_column(l, name);
        }
    }
    return l->findings->fault_count == faults;
}
