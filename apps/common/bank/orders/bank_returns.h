/* Why orders were returned. The contract records the bank's code in bank_entry. Releases up to 0.6
 * kept some codes in the directory instead, as the files returns/ORDER. */
#ifndef APPS_COMMON_BANK_ORDERS_BANK_RETURNS_H
#define APPS_COMMON_BANK_ORDERS_BANK_RETURNS_H

#include "apps/common/bank/tables/bank_tables.h"

/* Sets `rejection` and `return_code` of the orders, once they and the bookings are read. An order
 * in any state has a `return_code` if the bank has rejected it or taken it back. */
err bank_returns_read(struct bank_tables *b) ERR_MUST_USE;

#endif
