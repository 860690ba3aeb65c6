/* A month of a contract, from the ledger into the terms of formats/bill/bill.h: documents, energy
 * and accounts, as far as the profile sees them. */
#ifndef CLI_BILLING_BILL_FETCH_H
#define CLI_BILLING_BILL_FETCH_H

#include "cli/common/law.h"
#include "formats/bill/bill.h"

/* Adds to a month that bill_init has begun. Members that are `wanted` already are the only ones
 * that get a bill; if none is, all of the month whose account the reader sees become so. INVALID:
 * the contract keeps no bills; AGAIN: it billed meanwhile; DENIED, TIMEOUT. */
err bill_fetch(struct law *law, struct bill_month *m) ERR_MUST_USE;

#endif
