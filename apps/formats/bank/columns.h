/* The column mapping of a bank's table: which heading holds which field. */
#ifndef APPS_FORMATS_BANK_COLUMNS_H
#define APPS_FORMATS_BANK_COLUMNS_H

#include "apps/formats/table/words.h"

struct cell;

enum bank_field {
    BANK_DATE,
    BANK_AMOUNT,
    BANK_CREDIT,
    BANK_DEBIT,
    BANK_DIRECTION,
    BANK_NAME,
    BANK_IBAN,
    BANK_TEXT,
    BANK_END_TO_END,
    BANK_MANDATE,
    BANK_BATCH,
    BANK_TYPE,
    BANK_STATUS,
    BANK_CURRENCY,
    BANK_ACCOUNT,
    BANK_BALANCE,
    BANK_CHARGES,
    BANK_ORIGINAL,
    BANK_REASON,
    BANK_FIELDS
};
enum { COLUMNS_MAX = 100 }; /* bank exports have up to about 40 */

struct columns {
    /* Set by the caller. A heading or a number from 1; "": no column; NULL: find one. */
    const char *given[BANK_FIELDS];
    enum meter_dates dates;
    /* Results for the last table. */
    char headings[COLUMNS_MAX][HEADING_MAX];
    size_t heading_count;         /* 0: there was no table */
    size_t at[BANK_FIELDS];       /* from 1; 0: none */
    bool ambiguous[BANK_FIELDS];  /* several columns have its heading */
    bool has_text[COLUMNS_MAX];   /* from 0: it is no field's column, and continues the text */
    enum meter_dates dates_found; /* the order of its dates with slashes */
};

/* "date", "end_to_end" */
const char *columns_field_name(enum bank_field field);

/* Takes a row as the header and sets the results. True if it has a date and an amount. */
bool columns_find(struct columns *c, const struct cell *cells, size_t count);

/* Names the kind of table by what decides the day and amount of a row: those headings, and the
 * order of day and month. */
void columns_name_source(const struct columns *c, char *ret, size_t size);

#endif
