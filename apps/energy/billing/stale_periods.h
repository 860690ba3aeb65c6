/* Finds the billed periods whose documents lack a later correction. Until such a period is closed
 * again, balances, books and bank orders have the old amounts. */
#ifndef APPS_ENERGY_BILLING_STALE_PERIODS_H
#define APPS_ENERGY_BILLING_STALE_PERIODS_H

#include "apps/common/bank/export/bank_outdated.h"
#include "apps/energy/billing/seller.h"

/* Prints a warning for each that was corrected in the last 400 days, except those within `shown`,
 * which may be NULL. Does nothing for a contract that is no energy community, or for a profile that
 * reads only a part of it. Resets the session's arena. */
void stale_periods_warn(struct law *law, const struct seller_period *shown);

/* Adds those periods and the parties whom they concern, for the same contracts and profiles. Resets
 * the session's arena. */
err stale_periods_find(struct law *law, struct bank_outdated *ret) ERR_MUST_USE;

#endif
