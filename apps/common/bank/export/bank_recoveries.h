/* Set-off across two contracts: credit in a care contract repays final debts in the recovery
 * contract that reads it (docs/reference/contracts/care.md, "Set-off").
 *
 *   care: send_set_off > row of set_off_sent > recovery: take_set_off, in one atomic request
 *
 * The events are tried before the orders, so a dry run sees the balances that they leave. */
#ifndef APPS_COMMON_BANK_EXPORT_BANK_RECOVERIES_H
#define APPS_COMMON_BANK_EXPORT_BANK_RECOVERIES_H

#include "apps/common/bank/tables/bank_obstacle.h"

struct bank_export;
struct bank_recoveries;

/* Sets x->recoveries, reports the set-offs and lays their effects over x->mirror. It records
 * nothing. If the other contract cannot be checked, it warns and plans none. */
err bank_recoveries_plan(struct bank_export *x) ERR_MUST_USE;

/* Sends what was planned. DENIED if the ledger rejects any of it: the orders would be wrong. */
err bank_recoveries_send(struct bank_export *x) ERR_MUST_USE;

/* Returns an obstacle to any order for `who` while a set-off of that party is booked in only one of
 * the contracts. */
struct bank_obstacle bank_recoveries_obstacle(const struct bank_recoveries *r, const char *who);

/* Accepts NULL. */
void bank_recoveries_free(struct bank_recoveries *r);

#endif
