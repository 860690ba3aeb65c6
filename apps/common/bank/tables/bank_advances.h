/* A funder's advance. The matcher sees it as a payment of `@funding:FUNDER`, and the ledger as a
 * funding entry with a row in `advance`. So it is corrected like any other assignment. */
#ifndef APPS_COMMON_BANK_TABLES_BANK_ADVANCES_H
#define APPS_COMMON_BANK_TABLES_BANK_ADVANCES_H

#include "apps/common/bank/tables/bank_tables.h"

#define BANK_FUNDING "@funding"

/* The FUNDER of such a name; otherwise NULL. */
const char *bank_advance_funder(const char *who);

/* Sets the contract's funders, if it records advances. */
err bank_advances_read_funders(struct bank_tables *b, struct match_contract *c) ERR_MUST_USE;

/* Gives the funding entries among b->bookings the name of their funder. */
err bank_advances_name_bookings(struct bank_tables *b) ERR_MUST_USE;

#endif
