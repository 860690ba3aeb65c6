/* Explains why days of a community stay unsettled, and what to do. */
#ifndef APPS_ENERGY_IMPORT_SETTLE_CAUSES_H
#define APPS_ENERGY_IMPORT_SETTLE_CAUSES_H

#include "apps/energy/import/settle.h"

/* Adds an error for each day. `rejections` has the contract's reason by date, for the days whose
 * step was rejected. DENIED, TIMEOUT. */
err settle_causes_report(const struct law *law, struct settle_days days, const json_t *rejections,
                         struct findings *findings) ERR_MUST_USE;

#endif
