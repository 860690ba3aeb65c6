/* What a mandate's earlier direct debits mean for the next: whether it has lapsed, and what the
 * debtor's bank must be told. The holder has an open order, or is covered (bank_history.h). */
#ifndef APPS_COMMON_BANK_ORDERS_BANK_MANDATE_H
#define APPS_COMMON_BANK_ORDERS_BANK_MANDATE_H

#include "apps/common/bank/orders/bank_history.h"

struct mandate_life {
    int32_t last_used; /* the due date of its last direct debit; NO_DAY: none is known */
    /* The last day on which it may be used. Without a known debit, another system may have used it
     * until this contract's record of debits begins, so it lasts at least as long as from then. */
    int32_t last_day;
};

/* Considers the orders before `batch`, which may be only planned. */
err bank_mandate_life(struct bank_history *h, const struct sepa_holder *account,
                      const struct bank_tables_batch *batch, struct mandate_life *ret) ERR_MUST_USE;

/* Counts a use under another contract, if the archive shows that it was of the same mandate. */
err bank_mandate_add_use(struct bank_history *other, const struct sepa_holder *account,
                         struct mandate_life *life) ERR_MUST_USE;

/* Finds the mandate changes that the account's direct debit in `batch` must announce. The texts are
 * in the arena of the tables. Sets *ret_uncertain if a change may be missing, because an earlier
 * debit or its file may have been deleted. */
err bank_mandate_amendment(struct bank_history *h, const struct sepa_holder *account,
                           const struct bank_tables_batch *batch, struct pain_amendment *ret,
                           bool *ret_uncertain) ERR_MUST_USE;

#endif
