/* The dated values (dated_values.h) of a member list's columns `consumer price` and `schedule`, the
 * latter with `markup`, `lowest price` and `highest price`.
 *
 * Only the column `schedule` begins or ends a price by time. The contract ends one with the next
 * fixed price, so it is recorded again after a producer's changed price (member_prices.h). */
#ifndef APPS_ENERGY_IMPORT_LISTED_PRICES_H
#define APPS_ENERGY_IMPORT_LISTED_PRICES_H

#include "apps/energy/import/member_trial.h"

/* Appends events to the import, and to `changes` (member_changes.h). DENIED, TIMEOUT. */
err listed_prices_plan(struct member_trial *t, json_t *changes) ERR_MUST_USE;

#endif
