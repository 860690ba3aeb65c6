/* Charges the funders what earlier versions of the contracts have decided. Each role does so for
 * the cases that it reads:
 *
 *   funder: budgets, overpayments, penalties    officer: budgets, overpayments, recoveries
 *   payer: recoveries */
#ifndef APPS_CARE_REPORT_CATCH_UP_H
#define APPS_CARE_REPORT_CATCH_UP_H

#include "apps/care/report/books.h"

enum catch_up_mode { CATCH_UP_SEND, CATCH_UP_COUNT, CATCH_UP_WRITE_UNSIGNED };

/* *ret_count is the number of cases. Fails with DENIED, TIMEOUT, INVALID or IO. */
err catch_up_run(const struct funder_books *b, enum catch_up_mode mode,
                 size_t *ret_count) ERR_MUST_USE;

#endif
