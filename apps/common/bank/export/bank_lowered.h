/* Care claims that officers have lowered. The export's checks are in bank_export_run.h. */
#ifndef APPS_COMMON_BANK_EXPORT_BANK_LOWERED_H
#define APPS_COMMON_BANK_EXPORT_BANK_LOWERED_H

#include "apps/common/bank/tables/bank_tables.h"

/* Appends what the contract does not order until a claim is corrected, as `stopped` in
 * docs/reference/bank.md. Leaves out what the profile may not read. */
err bank_lowered_list_stopped(struct bank_tables *b, json_t *ret) ERR_MUST_USE;

/* Likewise the open transfers that hold such money, as `lowered_orders`. `batches` are those of an
 * export's report, or NULL for all. The caller has read the orders. */
err bank_lowered_list_ordered(struct bank_tables *b, const json_t *batches,
                              json_t *ret) ERR_MUST_USE;

#endif
