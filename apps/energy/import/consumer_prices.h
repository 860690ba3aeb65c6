/* Makes the own prices of consuming meters agree with a member list's column `consumer price`.
 *
 * With `price since`, the cell replaces all of the meter's prices from that day on. Without it, the
 * cell applies from the coming month, or from the start to a meter that has no readings yet. An
 * empty cell is the community's price. */
#ifndef APPS_ENERGY_IMPORT_CONSUMER_PRICES_H
#define APPS_ENERGY_IMPORT_CONSUMER_PRICES_H

#include "apps/energy/import/member_trial.h"

/* Appends events to the import, and to `changes` (member_changes.h). DENIED, TIMEOUT. */
err consumer_prices_plan(struct member_trial *t, json_t *changes) ERR_MUST_USE;

#endif
