/* Imports the grid operator's allocation into a contract of the community template.
 *
 * The ledger need not share each quarter-hour then, so it gets one row per meter and day. The files
 * are merged into the recorded load curves, and only days that change are sent: with `allocate_day`
 * where sellers or prices depend on the quarter-hour, and otherwise with `allocate`. */
#ifndef APPS_ENERGY_IMPORT_OPERATOR_SHARES_H
#define APPS_ENERGY_IMPORT_OPERATOR_SHARES_H

#include "apps/energy/import/import.h"

/* Sets im->by_operator from --shares; by default, from what applies on all the files' days. */
err operator_shares_choose(struct import *im) ERR_MUST_USE;

/* In place of import_judge: fills the summary, the counts and im->days. */
err operator_shares_plan(struct import *im) ERR_MUST_USE;

/* In place of import_send. */
err operator_shares_send(struct import *im) ERR_MUST_USE;

#endif
