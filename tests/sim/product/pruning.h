/* With --prune, institutions set a retention period and prune history up to three times, while all
 * faults go on. Months pass in an instant. They also resend pruned requests, which the model never
 * lets count twice. It replaces the council, whose model knows no such proposals. */
#ifndef TESTS_SIM_PRODUCT_PRUNING_H
#define TESTS_SIM_PRODUCT_PRUNING_H

#include "tests/sim/product/machine.h"
#include "tests/sim/product/rpc.h"

/* NULL without --prune. */
struct sim_pruning *pruning_new(struct world *w);
void pruning_free(struct sim_pruning *p);

/* No request is open, and no node is still deleting. */
bool pruning_is_idle(const struct world *w);

/* Whether the clocks keep the ledger at that time, so that no sweep gets to its next slice. */
bool are_timers_stalled(const struct world *w, uint64_t time_ns);

/* Whether the call failed because that request's outcome is pruned. It must be so. */
bool pruning_hides(struct world *w, uint64_t request, const struct rpc_result *r);

#endif
