/* The orders that the bank has rejected or returned, and whose money has not moved since.
 *
 * Only the latest such order of a party and direction counts. It is settled once an order made
 * after the failure is booked, payments and write-offs have covered its amount, or the contract
 * would order nothing. */
#ifndef APPS_COMMON_BANK_EXPORT_BANK_UNSETTLED_H
#define APPS_COMMON_BANK_EXPORT_BANK_UNSETTLED_H

#include "apps/common/bank/tables/bank_tables.h"

/* Appends those of the window to the array (docs/reference/bank.md has the keys). The caller has
 * read the bookings. With the people list, it also finds who is on hold.
 * DENIED, TIMEOUT, CORRUPT. */
err bank_unsettled_list(struct bank_tables *b, int32_t today, json_t *list) ERR_MUST_USE;

#endif
