/* Finds the cells of a row by heading or column. */
#ifndef APPS_FORMATS_TABLE_ROW_LOOKUP_H
#define APPS_FORMATS_TABLE_ROW_LOOKUP_H

#include "apps/formats/table/table.h"
#include "apps/formats/table/words.h"

#define NO_COLUMN UINT32_MAX

/* The column whose folded heading is one of the texts (separated by '|'), or NO_COLUMN. */
uint32_t row_find(const struct row *row, const char *headings);

/* The cell's text, empty beyond the row's end. */
struct bytes row_text(const struct row *row, uint32_t column);

#endif
