/* Settles the days of an import's files, and foresees which of them will need that. */
#ifndef APPS_ENERGY_IMPORT_IMPORT_SETTLING_H
#define APPS_ENERGY_IMPORT_IMPORT_SETTLING_H

#include "apps/energy/import/import.h"

/* Which event takes the grid operator's shares of a day. */
enum day_allocation {
    DAY_TAKES_SUMS,   /* `allocate` */
    DAY_TAKES_CURVES, /* `allocate_day`: sellers or prices depend on the quarter-hour */
    DAY_TAKES_NONE,   /* it is not over, not shared yet, or before the retention floor */
};

/* A version without `allocate_day` always takes sums. DENIED, TIMEOUT. */
err import_day_allocation(struct import *im, int32_t day, enum day_allocation *ret) ERR_MUST_USE;

/* Notes that the import's events leave a day at that stage. Days ascend. */
void import_expect_unsettled(struct import *im, int32_t day, enum settle_stage stage);

/* The same for the day of im->day, if its events will list it. Only unsigned requests need this
 * forecast; otherwise it does nothing. Resets im->arena. */
err import_forecast_day(struct import *im) ERR_MUST_USE;

/* The operator's shares cannot replace half-computed ones, which an interrupted command may have
 * left. Reports nothing. Fails like settle_run. */
err import_settle_before(struct import *im) ERR_MUST_USE;

/* Sets im->settlement, and reports each day that is left. With unsigned_as, it appends the requests
 * to the file instead. Fails like settle_run. */
err import_settle(struct import *im) ERR_MUST_USE;

#endif
