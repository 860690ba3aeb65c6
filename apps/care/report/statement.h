/* The funders' books for a range of months: as JSON, as text and as a table. */
#ifndef APPS_CARE_REPORT_STATEMENT_H
#define APPS_CARE_REPORT_STATEMENT_H

#include "apps/care/report/reconcile.h"
#include "apps/formats/text/spreadsheet.h"

struct month_range {
    const char *from, *through; /* "2027-03", or NULL for no bound */
};

/* The caller owns the results. An array with an object for each funder. */
json_t *statement_of_funders(const struct funder_books *b, struct month_range range);
json_t *statement_of_bank(const struct funder_books *b, const struct reconciliation *r);

/* These take the results of those two. */
void statement_print_funders(const json_t *funders, struct month_range range);
void statement_print_bank(const json_t *bank);

/* Each row has its funder's running total. It refers to the books. */
struct sheet statement_sheet(const struct funder_books *b, struct month_range range,
                             const struct locale *locale);

#endif
