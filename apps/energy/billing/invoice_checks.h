/* Reports what keeps invoices from being sent. */
#ifndef APPS_ENERGY_BILLING_INVOICE_CHECKS_H
#define APPS_ENERGY_BILLING_INVOICE_CHECKS_H

#include "apps/energy/invoice/invoice.h"

/* report_error or report_warning. */
typedef void invoice_reporter(const char *fmt, ...) __attribute__((format(printf, 1, 2)));

/* Reports one line for each kind of problem. Lines that do not add up are always an error. */
void invoice_checks_report(const struct invoice *all, size_t count, bool has_people,
                           invoice_reporter *report);

/* Whether it is numbered, adds up, has all legal and bank details, and says how it is paid. Only an
 * e-invoice needs the countries. Prints nothing. */
bool invoice_checks_may_send(const struct invoice *in, bool has_people, bool needs_country);

/* Prints what the platforms of the sellers' countries would reject, and the remedies. */
void invoice_checks_report_gaps(const struct invoice *all, size_t count);

/* Whether it adds up and has all legal and bank details. Prints nothing. */
bool invoice_checks_pass(const struct invoice *in);

#endif
