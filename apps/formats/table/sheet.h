/* The cells of one sheet, row by row: ECMA-376 part 1, 18.3.1. */
#ifndef APPS_FORMATS_TABLE_SHEET_H
#define APPS_FORMATS_TABLE_SHEET_H

#include "apps/formats/table/styles.h"
#include "apps/formats/table/table.h"
#include "apps/formats/table/texts.h"

enum { SHEET_ROWS_MAX = 1 << 20 }; /* a workbook has as many */

struct sheet_reader {
    struct findings *findings;
    table_on_row *on_row;
    void *ctx;
    const struct styles *styles;
};

/* Gives the rows of the sheet in a part of the archive; see table_each. Numbers are as stored,
 * truth values TRUE or FALSE, errors their text (#REF!). A formula counts by its stored result; one
 * that has none is given as text ("=A1*4"), so that it is never taken for a blank. */
void sheet_each(const struct table *t, struct archive *a, const char *part,
                const struct texts *shared, const struct sheet_reader *reader);

#endif
