/* A month as tables for the accountant: typed cells, without sums, so that they can be sorted and
 * filtered. xlsx.h and csv.h write them. */
#ifndef FORMATS_BILL_SHEETS_H
#define FORMATS_BILL_SHEETS_H

#include "formats/bill/voice.h"

enum sheet_type {
    SHEET_TEXT,
    SHEET_COUNT,
    SHEET_DATE,
    SHEET_EUR,
    SHEET_KWH,
    SHEET_PRICE,
    SHEET_RATE
};
enum { SHEET_TYPES = SHEET_RATE + 1 };

struct sheet_column {
    enum bill_word heading;
    enum sheet_type type;
};

/* By its column's type a text, or a number in the unit of bill.h. Empty: "", BILL_UNKNOWN. */
struct sheet_cell {
    const char *text;
    int64_t number;
};

struct sheet_row {
    struct sheet_row *next;
    struct sheet_cell cells[];
};

struct sheet {
    enum bill_word name;
    const struct sheet_column *columns;
    size_t column_count, row_count;
    struct sheet_row *first, *last;
};

/* NULL gives an empty cell. */
static inline struct sheet_cell sheet_text(const char *text)
{
    return (struct sheet_cell){text == NULL ? "" : text, BILL_UNKNOWN};
}

static inline struct sheet_cell sheet_number(int64_t number)
{
    return (struct sheet_cell){"", number};
}

/* Appends a row in the arena, with one cell per column. Texts are not copied. */
void sheet_add_row(const struct voice *v, struct sheet *s, const struct sheet_cell *cells,
                   size_t count);
#define SHEET_ROW(v, s, ...)                                                                       \
    sheet_add_row(v, s, (const struct sheet_cell[]){__VA_ARGS__},                                  \
                  sizeof((const struct sheet_cell[]){__VA_ARGS__}) / sizeof(struct sheet_cell))

enum { SHEET_MEMBERS, SHEET_DOCUMENTS, SHEET_LINES, SHEET_DAYS, SHEET_ACCOUNTS, SHEETS };

/* Of the wanted members, and of the documents that one of them pays or issues; in the arena. */
void sheets_make(const struct voice *v, const struct bill_month *m, struct sheet ret[SHEETS]);

/* With its unit: "Energy (kWh)". */
const char *sheet_heading(const struct voice *v, const struct sheet_column *column);

/* Decimals of a number of that type; a rate is a fraction of 1. */
unsigned sheet_decimals(enum sheet_type type);

#endif
