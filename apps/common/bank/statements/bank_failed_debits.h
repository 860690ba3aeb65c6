/* The direct debits that an import has found rejected or returned. */
#ifndef APPS_COMMON_BANK_STATEMENTS_BANK_FAILED_DEBITS_H
#define APPS_COMMON_BANK_STATEMENTS_BANK_FAILED_DEBITS_H

#include "apps/common/bank/statements/bank_status.h"

/* Says on standard error which command writes to their payers, for the contracts that have such a
 * letter. All steps were sent. */
void bank_failed_debits_advise(const struct bank_status *s);

#endif
