/* A table of typed cells, which xlsx.h and csv.h write. */
#ifndef APPS_FORMATS_TEXT_SPREADSHEET_H
#define APPS_FORMATS_TEXT_SPREADSHEET_H

#include "apps/formats/text/locale.h"

enum sheet_type {
    SHEET_TEXT,
    SHEET_COUNT,
    SHEET_DATE,
    SHEET_EUR,
    SHEET_KWH,
    SHEET_PRICE,
    SHEET_QUANTITY,   /* like SHEET_KWH, in a unit that another column names */
    SHEET_UNIT_PRICE, /* like SHEET_PRICE */
    SHEET_RATE
};
enum { SHEET_TYPES = SHEET_RATE + 1 };

struct sheet_column {
    const struct translation *heading;
    enum sheet_type type;
};

/* By its column's type a text, or a number in the unit of figures.h. Empty: "", FIGURE_UNKNOWN. */
struct sheet_cell {
    const char *text;
    int64_t number;
};

struct sheet_row {
    struct sheet_row *next;
    struct sheet_cell cells[];
};

struct sheet {
    const struct translation *name;
    const struct sheet_column *columns;
    size_t column_count, row_count;
    struct sheet_row *first, *last;
};

/* NULL gives an empty cell. */
static inline struct sheet_cell sheet_text(const char *text)
{
    return (struct sheet_cell){text == NULL ? "" : text, FIGURE_UNKNOWN};
}

static inline struct sheet_cell sheet_number(int64_t number)
{
    return (struct sheet_cell){"", number};
}

/* Appends a row in the arena, with one cell per column. Texts are not copied. */
void sheet_add_row(const struct locale *locale, struct sheet *s, const struct sheet_cell *cells,
                   size_t count);
#define SHEET_ROW(locale, s, ...)                                                                  \
    sheet_add_row(locale, s, (const struct sheet_cell[]){__VA_ARGS__},                             \
                  sizeof((const struct sheet_cell[]){__VA_ARGS__}) / sizeof(struct sheet_cell))

/* With its unit: "Energy (kWh)". */
const char *sheet_heading(const struct locale *locale, const struct sheet_column *column);

/* Decimals of a number of that type; a rate is a fraction of 1. */
unsigned sheet_decimals(enum sheet_type type);

#endif
