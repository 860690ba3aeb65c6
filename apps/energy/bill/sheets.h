/* A month as tables for the accountant: typed cells, without sums, so that they can be sorted and
 * filtered. xlsx.h and csv.h write them. */
#ifndef APPS_ENERGY_BILL_SHEETS_H
#define APPS_ENERGY_BILL_SHEETS_H

#include "apps/energy/bill/text.h"
#include "apps/formats/text/spreadsheet.h"

enum { SHEET_MEMBERS, SHEET_DOCUMENTS, SHEET_LINES, SHEET_DAYS, SHEET_ACCOUNTS, SHEETS };

/* Of the wanted members, and of the documents that one of them pays or issues; in the arena. */
void sheets_make(const struct locale *locale, const struct bill_month *m, struct sheet ret[SHEETS]);

#endif
