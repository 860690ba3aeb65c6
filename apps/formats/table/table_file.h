/* Opens a file of unknown kind as one table. */
#ifndef APPS_FORMATS_TABLE_TABLE_FILE_H
#define APPS_FORMATS_TABLE_TABLE_FILE_H

#include "apps/formats/table/code_page.h"
#include "apps/formats/table/table.h"

/* Gives the rows of a file: the first sheet of a workbook, or text, whose separator is the
 * sign that occurs in the most lines. *t is set before the first row is given. The result
 * matters to a caller that uses names or other words. */
struct code_page_check file_rows(const char *path, struct table *t, struct findings *f,
                                 table_on_row *on_row, void *ctx);

#endif
