/* A people list with all its rows and columns, in which cells can be changed. */
#ifndef APPS_COMMON_PEOPLE_PEOPLE_TABLE_H
#define APPS_COMMON_PEOPLE_PEOPLE_TABLE_H

#include "apps/common/people/people_parts.h"
#include "apps/formats/list/values.h"

struct people_table {
    struct list list;
    /* The party of each row before roles are bound, or NULL for a row that names nobody. Owned. */
    const char **parties;
    uint32_t columns[PEOPLE_COLUMNS];
    struct people_parts parts;
    enum meter_dates dates;
    bool numbered; /* it has member numbers, and so may have several rows for a person */
};

/* people_read, which also keeps the table. The caller frees both either way. */
void people_read_table(const char *path, const char *contract, struct people *ret,
                       struct people_table *ret_table, struct findings *f);

uint32_t people_table_add_column(struct people_table *t, struct bytes heading);

/* Appends a row that has only the person's party, member number or role, and returns its index. */
size_t people_table_add_row(struct people_table *t, const char *contract, const char *party);

/* Copies the text. */
void people_table_set(struct people_table *t, size_t row, uint32_t column, const char *text);

/* Copies a cell to another row, with the type that it has in a workbook. */
void people_table_copy(struct people_table *t, size_t from, size_t to, uint32_t column);

/* Changes one of a person's rows so that it reads as `is` instead of `was`. Adds the missing
 * columns. */
void people_table_set_person(struct people_table *t, size_t row, const struct person *was,
                             const struct person *is);

/* Deletes the rows of those who are not in the list. */
void people_table_keep(struct people_table *t, const struct people *people);

#endif
