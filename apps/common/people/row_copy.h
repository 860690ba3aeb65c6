/* Writes the rows of a list, which may come from a workbook, as CSV that reads the same. */
#ifndef APPS_COMMON_PEOPLE_ROW_COPY_H
#define APPS_COMMON_PEOPLE_ROW_COPY_H

#include "apps/formats/list/values.h"

enum { ROW_DATE_TEXT_SIZE = CIVIL_DATE_TEXT_MAX + sizeof " 23:59" };

/* The text of a workbook's cell that is formatted as a date. Unlike list_date, it takes any year,
 * since the cell may be a date of birth. */
bool row_workbook_date(const struct list *l, const struct cell *cell, char ret[ROW_DATE_TEXT_SIZE]);

/* Begins the file with its titles and heading. */
void row_copy_heading(const struct list *l, struct buf *out);

/* The date in `date_column` becomes YYYY-MM-DD, since an omitted row may have shown its order. */
void row_copy(const struct list *l, const struct row *row, uint32_t date_column,
              enum meter_dates order, struct buf *out);

#endif
