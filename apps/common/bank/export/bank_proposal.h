/* The day for the next export, and what it would order (docs/reference/bank-export.md):
 *
 *   {WAY: {due, announced?, upload_from?, orders, sum, left, left_sum, blocked, blocked_sum,
 *          later?, later_sum?}}
 *
 * `announced` is the day that the documents name; `due` differs if a bank cannot meet it. */
#ifndef APPS_COMMON_BANK_EXPORT_BANK_PROPOSAL_H
#define APPS_COMMON_BANK_EXPORT_BANK_PROPOSAL_H

#include "apps/common/bank/tables/bank_tables.h"

struct bank_export;

/* Fills the report's `proposals`, in place of ordering. */
err bank_proposal_make(struct bank_export *x) ERR_MUST_USE;

/* The same by the ledger alone. With the option `is_large` it gives only the days, and `has_orders`
 * if the contract would refund somebody, which needs only the bills of payers with credit. */
err bank_proposal_without_list(struct bank_export *x) ERR_MUST_USE;

/* TIMEOUT. */
err bank_proposal_is_large(struct bank_tables *b, uint64_t bills_max, bool *ret) ERR_MUST_USE;

#endif
