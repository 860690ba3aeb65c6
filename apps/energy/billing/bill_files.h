/* The files of `concordat invoice write`: those that --out, --html, --xlsx and --csv name. They
 * hold names and amounts, so new ones are for their owner alone. */
#ifndef APPS_ENERGY_BILLING_BILL_FILES_H
#define APPS_ENERGY_BILLING_BILL_FILES_H

#include "apps/energy/bill/text.h"
#include "apps/energy/billing/bill_options.h"

/* A member's page is in its own language, if it has one; all else in that of the options. Without
 * JSON it says what was written. IO, LIMIT; INVALID: one would replace the list of people. */
err bill_files_write(const struct bill_options *options, const struct bill_month *m,
                     struct errtext *reterr) ERR_MUST_USE;

#endif
