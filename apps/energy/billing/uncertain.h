/* Finds whose amounts depend on readings that are missing, estimated or outside a membership.
 *
 * Where the ledger divides the production, one meter changes the share of all that take part on
 * that day. The grid operator's shares, and fixed shares in one round, are given for each consumer:
 * her meter then changes only her own amount and what the producers supply. */
#ifndef APPS_ENERGY_BILLING_UNCERTAIN_H
#define APPS_ENERGY_BILLING_UNCERTAIN_H

#include "apps/energy/billing/seller.h"

/* Sets `excused` of the meters that `excuses` names, by their own names or their owners', and
 * `uncertain` of the selected members. Call seller_read_energy first. Fails with INVALID if a name
 * is unknown. Can also fail with DENIED or TIMEOUT. */
err uncertain_find(struct seller *s, const struct option_values *excuses) ERR_MUST_USE;

#endif
