/* When orders are due, and whether the account covers them. */
#ifndef APPS_COMMON_BANK_TABLES_BANK_DUE_H
#define APPS_COMMON_BANK_TABLES_BANK_DUE_H

#include "apps/common/bank/tables/bank_invoices.h"

/* The first day on which a bank can execute what is ordered today. */
int32_t bank_first_day(int32_t today, bool collects);

/* Today by the clock of TARGET. */
int32_t bank_today(void);

/* The day on which an amount with that due date is debited; NO_DAY if a bank can no longer meet
 * it, or it has none. */
int32_t bank_debit_day(int32_t due, int32_t today);

/* In cents; less waits for a later direct debit. 0 if the contract collects any amount. */
int64_t bank_smallest_debit(const struct law *law, int32_t day);

/* Returns the last due date among the party's charges: its debts if `collects`, otherwise its
 * credits. Returns NO_DAY if there are none. */
int32_t bank_announced_day(const struct bank_invoices *invoices, const char *party, bool collects);

/* Fills the object with the tax bills whose payment the bank has returned so recently that the
 * contract still waits for the payer's transfer, or for its statement. Each has the due date of its
 * next direct debit, or INT32_MAX. TIMEOUT. */
err bank_read_recent_returns(struct bank_tables *b, int32_t today, json_t *ret) ERR_MUST_USE;

/* Warns if these transfers and the open ones exceed the balance of all bookings. TIMEOUT.
 * Only then does it set *ret, to a new object with both amounts. */
err bank_warn_uncovered(struct bank_tables *b, const struct match_order *transfers, size_t count,
                        json_t **ret) ERR_MUST_USE;

#endif
