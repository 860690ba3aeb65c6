/* Takes a community's opening balances from the contract that it replaces, one from the template
 * `solar` or `solar-bill`, and checks that this contract has nothing left to bill or to move. */
#ifndef APPS_ENERGY_IMPORT_PREDECESSOR_H
#define APPS_ENERGY_IMPORT_PREDECESSOR_H

#include "apps/common/lists/list_import.h"

struct predecessor_request {
    const char *contract;
    const char *directory; /* with its archive; NULL: the default */
    bool dry_run;          /* it need not be paused yet */
};

/* Sets {party: amount} in `balances`, with the parties' new names and debts positive. What stands
 * in the way of the move is an error among the import's findings. INVALID, DENIED, TIMEOUT. */
err predecessor_read(struct list_import *m, const struct predecessor_request *request,
                     json_t *balances) ERR_MUST_USE;

/* Fails with CONFLICT if a community other than `except`, which may be NULL, has taken over the
 * balances of this contract. It still shows them, also if it is resumed. DENIED, TIMEOUT. */
err predecessor_check_not_moved(const struct law *old, const char *except) ERR_MUST_USE;

#endif
