/* Opens a file of unknown kind as one table. */
#ifndef APPS_FORMATS_TABLE_TABLE_FILE_H
#define APPS_FORMATS_TABLE_TABLE_FILE_H

#include "apps/formats/table/table.h"

/* Gives the rows of a file: the first sheet of a workbook, or text, whose separator is the
 * sign that occurs in the most lines. *t is set before the first row is given.
 * `stored`: the file is a stored people list. */
void file_rows(const char *path, bool stored, struct table *t, struct findings *f,
               table_on_row *on_row, void *ctx);

#endif
