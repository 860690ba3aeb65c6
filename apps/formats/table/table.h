/* Rows of cells, whatever they stood in: separated text, or a sheet of a workbook. */
#ifndef APPS_FORMATS_TABLE_TABLE_H
#define APPS_FORMATS_TABLE_TABLE_H

#include "apps/formats/table/source.h"
#include "input/findings.h"

enum { TABLE_CELLS_MAX = 16384 }; /* a workbook has as many columns */

/* What a workbook shows besides the digits of a number. */
struct number_format {
    char text[48]; /* "kWh" of the format 0.0 "kWh" */
    int32_t shift; /* it shows the stored number times 10^shift: 2 for a percentage */
    bool time;     /* it shows a date or a duration; the stored number counts days */
};

struct cell {
    struct bytes text; /* UTF-8, without quotes and blanks around it; empty: nothing there */
    uint32_t column;   /* for messages: see struct place */
    bool number;       /* a workbook's number: always a decimal point, exponents allowed */
    const struct number_format *format; /* of such a number, or NULL */
};

struct row {
    const struct cell *cells;
    size_t count; /* cells behind the last one that is not empty may be there or not */
    uint64_t line;
};

/* Sees a row; its views are gone when it returns. False: no more rows are wanted. */
typedef bool table_on_row(void *ctx, const struct row *row);

struct table {
    struct source *source;
    const char *sheet; /* NULL: text */
    bool date1904;     /* day numbers of this workbook begin in 1904 */
    char separator;    /* of a text */
    void *book;        /* of a sheet */
    size_t index;      /* of the sheet */
};

/* Gives all rows from the first one on; may be called again and again. Blank rows are not given.
 * Faults (a damaged file, a quote that never ends) go to the findings. */
void table_each(const struct table *t, struct findings *f, table_on_row *on_row, void *ctx);

/* The text in ="0990", which keeps a spreadsheet from taking an id for a number; else the same. */
struct bytes table_formula_text(struct bytes text);

#endif
