/* One file: what it is, and its readings. */
#ifndef FORMATS_METER_FILE_H
#define FORMATS_METER_FILE_H

#include "formats/meter/table.h"
#include "formats/meter/take.h"

/* Opens, recognises and reads a file; everything that is wrong with it goes to the findings. */
void file_read(const char *path, struct take *take);

/* Gives the rows of any other table: the first sheet of a workbook, or text, whose separator is the
 * sign that occurs in the most lines. *t is set before the first row is given. */
void file_rows(const char *path, struct table *t, struct findings *f, table_on_row *on_row,
               void *ctx);

#endif
