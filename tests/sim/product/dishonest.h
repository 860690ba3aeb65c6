/* A leader that drops or falsely refuses forwarded requests (--dishonest).
 *
 * While the other faults go on, one node does so whenever it leads. Once they have healed, the
 * cluster goes through an honest trouble, in which nobody may be named. Then the leader lies until
 * a follower names it, the operators refuse it, and the honest majority must commit. */
#ifndef TESTS_SIM_PRODUCT_DISHONEST_H
#define TESTS_SIM_PRODUCT_DISHONEST_H

#include "tests/sim/product/machine.h"

void dishonest_start(struct world *w);

/* After all has healed. It leaves every node honest and unrefused. */
void dishonest_run(struct world *w);

/* Whether the machine keeps this frame from its node, having answered it falsely or not at all. */
bool dishonest_intercepts(struct machine *m, const struct arrival *frame);

/* The machine's node has received the frame. */
void dishonest_received(struct machine *m, const struct arrival *frame);

/* In every history: the machine names and refuses only nodes that have been dishonest. */
void dishonest_check(const struct machine *m);

#endif
