/* Withdrawn orders that the bank has executed all the same. Their amounts became due again, so an
 * open order may now move the money a second time. */
#ifndef APPS_COMMON_BANK_STATEMENTS_BANK_REPEATED_H
#define APPS_COMMON_BANK_STATEMENTS_BANK_REPEATED_H

#include "apps/common/bank/statements/bank_account.h"

/* Adds the cause and the remedy to the refusals of such transfers. `events` are the steps'. */
void bank_repeated_explain(const struct bank_account *a, const struct match *m,
                           struct bank_tables_event *events);

/* Warns of both, booked or not. Returns a new array of the ids of those open orders. */
json_t *bank_repeated_report(const struct bank_account *a, const struct match *m);

#endif
