/* Clocks that jump, and a leader that lies about the time (--clocks).
 *
 * In an episode one institution, the keeper, has the right time, and the clocks of any of the
 * others jump forward or back, by seconds or years. While the other faults go on, an episode ends
 * when a node stops hearing the keeper. After they have healed come an episode with a crash or a
 * restart, and one with a lying leader. The invariants:
 *
 *  1. No honest node stores a block that is over 8 s ahead, or over 68 s once a leader has lied.
 *  2. In the last two episodes, no block is stamped over 5 s behind (15 s after restarts),
 *  3. the honest majority commits, and a lying leader is replaced within 10 s. */
#ifndef TESTS_SIM_PRODUCT_CLOCK_FAULTS_H
#define TESTS_SIM_PRODUCT_CLOCK_FAULTS_H

#include "storage/logstore.h"
#include "tests/sim/product/machine.h"

void clock_faults_start(struct world *w);

/* After all has healed. It leaves every clock right, and every node running and honest. */
void clock_faults_run(struct world *w);

/* The machine's node hands this job to its log. */
void clock_faults_check(const struct machine *m, const struct logstore_job *job);

/* What the machine's node stamps as leader, instead of the honest time. */
uint64_t clock_faults_stamp(struct machine *m, uint64_t honest_ns);

#endif
