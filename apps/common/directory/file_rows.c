#include "apps/common/directory/file_rows.h"

#include <stdio.h>

#include "apps/common/directory/edited_table.h"
#include "apps/common/people/people_table.h"
#include "apps/common/people/row_copy.h"
#include "base/mem.h"

static json_t *cell_json(const struct people_table *t, const struct cell *cell)
{
    char date[ROW_DATE_TEXT_SIZE];
    if (row_workbook_date(&t->list, cell, date)) {
        return json_string(date);
    }
    return json_stringn((const char *)cell->text.data, cell->text.size);
}

/* A column whose heading is blank or repeated goes by its number. */
static json_t *row_json(const struct people_table *t, const struct row *row)
{
    json_t *cells = json_object();
    for (uint32_t i = 0; i < row->count; i++) {
        char number[sizeof "column 4294967295"];
        struct bytes heading = list_text(&t->list.header, i);
        if (list_text(row, i).size == 0) {
            continue;
        }
        if (heading.size == 0 ||
            json_object_getn(cells, (const char *)heading.data, heading.size) != NULL) {
            snprintf(number, sizeof number, "column %u", i + 1);
            heading = bytes_text(number);
        }
        json_object_setn_new(cells, (const char *)heading.data, heading.size,
                             cell_json(t, &row->cells[i]));
    }
    return cells;
}

/* A member has a row for each meter. The first says by which name or role the file knows her. */
static json_t *collect(const struct people_table *t, const struct person *person)
{
    json_t *rows = json_array();
    const char *name = NULL;
    for (size_t i = 0; i < t->list.count && person != NULL; i++) {
        if (t->list.rows[i].line == person->at.line) {
            name = t->parties[i];
        }
        if (name != NULL && t->parties[i] != NULL && strcmp(t->parties[i], name) == 0) {
            json_array_append_new(rows, row_json(t, &t->list.rows[i]));
        }
    }
    return rows;
}

json_t *file_rows_of(const char *path, const char *contract, const struct rules_program *header,
                     const char *party)
{
    struct people_table *table = mem_new(1, sizeof *table);
    struct findings findings = {0};
    struct people people;
    people_read_table(path, contract, &people, table, &findings);
    people_bind_roles(&people, header);
    json_t *rows = findings.fault_count == 0 ? collect(table, people_find(&people, party)) : NULL;
    people_done(&people);
    edited_table_free(table);
    findings_done(&findings);
    return rows;
}
