/* Parses a bank's CSV export, or a workbook of it, into the model of apps/formats/bank/camt.h. */
#ifndef APPS_FORMATS_BANK_CSV_H
#define APPS_FORMATS_BANK_CSV_H

#include "apps/formats/bank/camt.h"
#include "apps/formats/table/source.h"

enum { CSV_TITLE_ROWS_MAX = 50 }; /* above the header */

/* Adds the rows as one statement, mapped by c->columns. The name outlives the findings. */
void csv_read_statement(struct camt *c, struct source *s, const char *name);

/* An amount as people write it: "12,50", "-1 250.00 EUR". False if invalid or ambiguous. */
bool csv_cents(struct bytes text, int64_t *ret);

#endif
