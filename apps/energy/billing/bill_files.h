/* The files of `concordat bill`: those that --out, --html, --xlsx and --csv name. They hold names
 * and amounts, so new ones are for their owner alone. */
#ifndef APPS_ENERGY_BILLING_BILL_FILES_H
#define APPS_ENERGY_BILLING_BILL_FILES_H

#include "apps/energy/bill/text.h"
#include "cli/common/command.h"

/* Whether any is asked for. */
bool bill_files_asked(const struct given *g);

/* A member's page is in its own language, if it has one; all else in `language`. Unless --json is
 * given it says what was written. IO, LIMIT; INVALID: one would replace the list of people. */
err bill_files_write(const struct given *g, const struct bill_month *m,
                     enum rules_language language, struct errtext *reterr) ERR_MUST_USE;

#endif
