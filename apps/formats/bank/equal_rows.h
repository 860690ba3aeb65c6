/* Rows of a table with the same day, amount and main text differ only in the number of their
 * reference, which is their place in the file. A further text column or the mandate may still name
 * different payers, and the next export may list them in another order. */
#ifndef APPS_FORMATS_BANK_EQUAL_ROWS_H
#define APPS_FORMATS_BANK_EQUAL_ROWS_H

#include "apps/formats/bank/match.h"

/* Exchanges references among the table's equal rows, so that each has one that is already known for
 * its payer, if there is one. The set of references stays. Call it when m->movements has the
 * bookings and the earlier statements. */
void equal_rows_align(struct match *m, const struct camt_statement *table);

#endif
