/* What closing a period would issue. It comes from evaluating the contract's own events locally. */
#ifndef APPS_ENERGY_BILLING_SELLER_DRAFTS_H
#define APPS_ENERGY_BILLING_SELLER_DRAFTS_H

#include "apps/energy/billing/seller.h"

#define SELLER_SALE_EVENT "close_sale"

/* Adds the documents that the member would get, even if the period is not over yet: first the
 * producers', then the community's. Sets member->needs_closing. Call seller_read_suppliers first.
 * Fails with DENIED if the contract would reject the event or data is hidden, and with CONFLICT if
 * the period lies before the retention floor and no legal hold keeps it open. */
err seller_draft(struct seller *s, struct seller_period period,
                 struct seller_member *member) ERR_MUST_USE;

/* Fails like that if the contract would not bill a party that the filter excludes. The producers
 * divide what the buyers got, so one party's missing quarter-hours make the others' sales wrong. */
err seller_try_others(struct seller *s, struct seller_period period) ERR_MUST_USE;

/* Drafts the whole period for all members, and marks those for whom the profile reads too little.
 */
err seller_draft_all(struct seller *s) ERR_MUST_USE;

/* The arguments of SELLER_EVENT, or with a producer those of SELLER_SALE_EVENT; a new object. */
json_t *seller_arguments(struct seller_period period, const char *party, const char *producer);

#endif
