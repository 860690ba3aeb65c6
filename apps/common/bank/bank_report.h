/* The report of `bank import`: what was booked, what is left, and whether the sums agree. */
#ifndef APPS_COMMON_BANK_BANK_REPORT_H
#define APPS_COMMON_BANK_BANK_REPORT_H

#include "apps/common/bank/bank_account.h"

struct bank_outcome {
    const struct bank_account *account;
    const struct match *match;
    const struct bank_tables_event *events; /* one for each step */
    json_t *mapping;                        /* may be NULL */
    bool dry;                               /* the account's bookings do not include the steps */
};

/* Prints text or JSON. True if nothing is left and the bank's sums are the ledger's. */
bool bank_report_print(const struct bank_outcome *outcome);

#endif
