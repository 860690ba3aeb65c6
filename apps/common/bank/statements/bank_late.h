/* The entries of an import that count on a later day, because the books are closed. */
#ifndef APPS_COMMON_BANK_STATEMENTS_BANK_LATE_H
#define APPS_COMMON_BANK_STATEMENTS_BANK_LATE_H

#include "apps/common/bank/statements/bank_account.h"

/* Names them on standard error, and returns a new list of {ref, counts_on}. */
json_t *bank_late_report(const struct bank_account *account, const struct match *m);

#endif
