/* With every recovery of a ledger that has pauses, the institutions also rehearse going back to an
 * earlier block. The product's code makes a new node's data, which is examined and not started:
 *
 *   - A contract that was stopped at that block, or in the blocks given up, cannot fire a timer.
 *   - No other contract is paused.
 *   - The recovery's own blocks fire none of its timers. */
#ifndef TESTS_SIM_PRODUCT_GO_BACK_H
#define TESTS_SIM_PRODUCT_GO_BACK_H

#include "tests/sim/product/desk.h"

/* Call once the model has the history of the plan's source. */
void go_back_rehearse(const struct plan *p);

#endif
