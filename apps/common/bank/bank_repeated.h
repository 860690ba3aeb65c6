/* Withdrawn orders that the bank has executed all the same. Their amounts became due again, so an
 * open order may now move the money a second time. */
#ifndef APPS_COMMON_BANK_BANK_REPEATED_H
#define APPS_COMMON_BANK_BANK_REPEATED_H

#include "apps/common/bank/bank_account.h"

/* Warns of both. Returns a new array of the ids of those open orders. `events` are the steps'. */
json_t *bank_repeated_report(const struct bank_account *a, const struct match *m,
                             const struct bank_tables_event *events);

#endif
