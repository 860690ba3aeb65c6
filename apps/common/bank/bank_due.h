/* Warnings about orders that come too early, or that corrections have overtaken. */
#ifndef APPS_COMMON_BANK_BANK_DUE_H
#define APPS_COMMON_BANK_BANK_DUE_H

#include "apps/common/bank/bank_invoices.h"

/* Warns of debits before an invoice's due date, on standard error, one line per due date. */
void bank_warn_early(struct bank_tables *b, const struct bank_invoices *invoices,
                     const struct match_order *debits, size_t count, int32_t day);

/* Warns if these transfers and the open ones exceed the balance of all bookings. TIMEOUT.
 * Only then does it set *ret, to a new object with both amounts. */
err bank_warn_uncovered(struct bank_tables *b, const struct match_order *transfers, size_t count,
                        json_t **ret) ERR_MUST_USE;

/* Warns of the open debits of `batches` (bank_export.h) that were ordered earlier and now exceed
 * the debt, in a contract that keeps debts in the account `wallet`, or by bill in `owed`. */
void bank_warn_excess(struct bank_tables *b, const json_t *batches);

#endif
