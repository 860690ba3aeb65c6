/* The day for the next export, and what it would order (docs/reference/bank-export.md):
 *
 *   {WAY: {due, announced?, upload_from?, orders, sum, left, left_sum}}
 *
 * `announced` is the day that the documents name; `due` differs if a bank cannot meet it. */
#ifndef APPS_COMMON_BANK_BANK_PROPOSAL_H
#define APPS_COMMON_BANK_BANK_PROPOSAL_H

#include "apps/common/bank/bank_tables.h"

struct bank_export;

/* Fills the report's `proposals`, in place of ordering. */
err bank_proposal_make(struct bank_export *x) ERR_MUST_USE;

/* For a contract with more than `bills_max` bills, adds only the days to `proposals`, which needs
 * neither a people list nor its orders. Adds nothing for any other. TIMEOUT. */
err bank_proposal_if_large(struct bank_tables *b, uint64_t bills_max,
                           json_t *proposals) ERR_MUST_USE;

#endif
