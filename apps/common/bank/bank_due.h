/* Warnings about orders that come too early. */
#ifndef APPS_COMMON_BANK_BANK_DUE_H
#define APPS_COMMON_BANK_BANK_DUE_H

#include "apps/common/bank/bank_tables.h"

/* Warns on standard error, one line per due date. An invoice is a row of any table with a key
 * `payer` or `who` and the fields `due` and `gross`. TIMEOUT. */
err bank_warn_early(struct bank_tables *b, const struct match_order *debits, size_t count,
                    int32_t day) ERR_MUST_USE;

/* Warns if these transfers and the open ones exceed the balance of all bookings. TIMEOUT.
 * Only then does it set *ret, to a new object with both amounts. */
err bank_warn_uncovered(struct bank_tables *b, const struct match_order *transfers, size_t count,
                        json_t **ret) ERR_MUST_USE;

#endif
