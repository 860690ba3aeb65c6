#include "apps/common/directory/file_rows.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>

#include "apps/common/directory/edited_table.h"
#include "apps/common/people/people_table.h"
#include "base/mem.h"

/* A workbook stores a date as a count of days. */
enum {
    SHEET_DAY_OF_1970 = 25569,
    SHEET_DAY_OF_1904 = 1462,
    SHEET_DAY_FIRST = 61, /* 1 March 1900; a smaller number is a time of day or a duration */
    SHEET_DAY_LAST = 2000000,
    MINUTES_PER_DAY = 24 * 60,
};

/* list_date would not do: it takes only recent years, and this may be a date of birth. */
static json_t *cell_json(const struct people_table *t, const struct cell *cell)
{
    char day[CIVIL_DATE_TEXT_MAX];
    json_t *text = json_stringn((const char *)cell->text.data, cell->text.size);
    if (text == NULL || cell->format == NULL || !cell->format->time) {
        return text;
    }
    const double days = strtod(json_string_value(text), NULL);
    if (!(days >= SHEET_DAY_FIRST && days <= SHEET_DAY_LAST)) {
        return text;
    }
    json_decref(text);
    const int64_t minutes = llround(days * MINUTES_PER_DAY);
    const int minute = (int)(minutes % MINUTES_PER_DAY);
    const int32_t offset = (t->list.date1904 ? SHEET_DAY_OF_1904 : 0) - SHEET_DAY_OF_1970;
    civil_day_print((int32_t)(minutes / MINUTES_PER_DAY) + offset, day);
    return minute == 0 ? json_string(day)
                       : json_sprintf("%s %02d:%02d", day, minute / 60, minute % 60);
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
