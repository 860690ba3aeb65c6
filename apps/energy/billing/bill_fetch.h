/* A month of a contract, from the ledger into the terms of bill.h: documents, energy
 * and accounts, as far as the profile sees them. */
#ifndef APPS_ENERGY_BILLING_BILL_FETCH_H
#define APPS_ENERGY_BILLING_BILL_FETCH_H

#include "apps/energy/bill/bill.h"
#include "apps/energy/billing/bill_options.h"
#include "cli/common/law.h"

/* Adds to a month that bill_init has begun. Members that are `wanted` already are the only ones
 * that get a bill; if none is, all of the month whose account the reader sees become so. INVALID:
 * the contract keeps no bills; AGAIN: it billed meanwhile; DENIED, TIMEOUT. */
err bill_fetch(struct law *law, const struct bill_options *options,
               struct bill_month *m) ERR_MUST_USE;

#endif
