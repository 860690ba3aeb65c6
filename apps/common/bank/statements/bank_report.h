/* The report of `bank import`: what was booked, what waits, and the bank's balance beside ours. */
#ifndef APPS_COMMON_BANK_STATEMENTS_BANK_REPORT_H
#define APPS_COMMON_BANK_STATEMENTS_BANK_REPORT_H

#include "apps/common/bank/statements/bank_recording.h"
#include "apps/common/bank/statements/bank_status.h"

struct bank_outcome {
    struct bank_account *account;
    const struct match *match;
    const struct bank_recording *recording;
    const struct bank_kept *kept;
    const struct bank_status *status;
    json_t *mapping; /* may be NULL */
    bool dry;        /* the ledger does not have the steps */
    bool has_files;
};

/* Prints text or JSON. True if all of the files is recorded and assigned, and no money is missing.
 * Lines of earlier imports count only if there are no files. */
bool bank_report_print(const struct bank_outcome *outcome);

#endif
