/* Reports what keeps invoices from being sent. */
#ifndef APPS_ENERGY_BILLING_INVOICE_CHECKS_H
#define APPS_ENERGY_BILLING_INVOICE_CHECKS_H

#include "apps/energy/invoice/invoice.h"

/* Each is true if it applies to any invoice. */
struct invoice_problems {
    bool draft;
    bool wrong;       /* the lines do not add up */
    bool incomplete;  /* a legal detail is missing, or a bank detail is invalid */
    bool lost_number; /* an identifier is left out, because a spreadsheet has rounded it */
    bool no_country;  /* only the e-invoice needs one */
};

/* Prints one line per kind of problem on standard error, except for drafts. */
struct invoice_problems invoice_checks_report(const struct invoice *all, size_t count,
                                              bool has_people);

/* Prints what the platforms of the sellers' countries would reject, and the remedies. */
void invoice_checks_report_gaps(const struct invoice *all, size_t count);

/* Whether it adds up and has all legal and bank details. Prints nothing. */
bool invoice_checks_pass(const struct invoice *in);

#endif
