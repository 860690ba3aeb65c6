/* The report of `bank import`: what was booked, what is left, and whether the sums agree. */
#ifndef APPS_COMMON_BANK_STATEMENTS_BANK_REPORT_H
#define APPS_COMMON_BANK_STATEMENTS_BANK_REPORT_H

#include "apps/common/bank/statements/bank_kept.h"
#include "apps/common/bank/statements/bank_status.h"

struct bank_outcome {
    const struct bank_account *account;
    const struct match *match;
    const struct bank_tables_event *events; /* one for each step */
    json_t *mapping;                        /* may be NULL */
    bool dry;                               /* the account's bookings do not include the steps */
    const struct bank_kept *kept;
    const struct bank_status *status;
    bool has_files;
};

/* Prints text or JSON. True if nothing of the files is left and the bank's sums are the
 * ledger's. What earlier imports have left counts only if there are no files. */
bool bank_report_print(const struct bank_outcome *outcome);

/* Prints the entries of a report's `left` or `kept`. */
void bank_report_print_unbooked(const json_t *list, const char *label);

#endif
