/* Why orders were returned. A contract may record the bank's code in bank_entry. For any other
 * contract it is kept in the directory, as the file returns/ORDER. */
#ifndef APPS_COMMON_BANK_ORDERS_BANK_RETURNS_H
#define APPS_COMMON_BANK_ORDERS_BANK_RETURNS_H

#include "apps/common/bank/tables/bank_tables.h"

/* Sets `rejection` and `return_code` of the orders, once they and the bookings are read. An order
 * in any state has a `return_code` if the bank has rejected it or taken it back. */
err bank_returns_read(struct bank_tables *b) ERR_MUST_USE;

/* Keeps the order's code in the directory, unless the contract has it or will record it. Call it
 * before the return is booked; a booked order's code counts once the ledger has the return.
 * DENIED, IO. */
err bank_returns_store(struct bank_tables *b, const struct match_order *o) ERR_MUST_USE;

#endif
