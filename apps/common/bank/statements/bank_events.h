/* Turns the result of an import into the contracts' events, and sends them. */
#ifndef APPS_COMMON_BANK_STATEMENTS_BANK_EVENTS_H
#define APPS_COMMON_BANK_STATEMENTS_BANK_EVENTS_H

#include "apps/common/bank/statements/bank_status.h"

/* Records the lines, then withdraws the rejected orders and carries out the steps, and sets their
 * refusals. With --out, it writes all to that file instead. DENIED if the lines were not recorded;
 * TIMEOUT. */
err bank_events_send(struct bank_account *a, struct match *m,
                     struct bank_status *status) ERR_MUST_USE;

#endif
