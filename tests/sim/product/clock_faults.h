/* Clocks that jump, nodes that start with old ones, and a leader that lies about the time
 * (--clocks).
 *
 * In an episode one institution, the keeper, has the right time, and the clocks of any of the
 * others jump forward or back, by seconds or years. While the other faults go on, an episode ends
 * when a node stops hearing the keeper. Between episodes a node starts with an old clock, alone or
 * after all were off for a week. After the faults have healed come an episode with a crash or a
 * restart; a cold start, or a slow clock that the quorum needs; and a lying leader. The invariants:
 *
 *  1. No honest node stores a block that is over 8 s ahead, or over 68 s once a leader has lied.
 *  2. Without other faults, no block is stamped over 5 s behind (15 s after restarts),
 *  3. the honest majority commits, and a lying leader is replaced within 16 s.
 *  4. In every mode, no block is dated over a minute from the true time while a majority of
 *     institutions has right clocks. */
#ifndef TESTS_SIM_PRODUCT_CLOCK_FAULTS_H
#define TESTS_SIM_PRODUCT_CLOCK_FAULTS_H

#include "storage/logstore.h"
#include "tests/sim/product/machine.h"

void clock_faults_start(struct world *w);

/* After all has healed. It leaves every clock right, and every node running and honest. */
void clock_faults_run(struct world *w);

/* Call when a clock has changed. */
void clock_faults_observe(struct world *w);

/* While all heals: if a node refuses requests because the time is disputed, all clocks are set. */
void clock_faults_help(struct world *w);

/* The machine's node has proposed a block. */
void clock_faults_check_date(const struct machine *m);

/* The machine's node hands this job to its log. */
void clock_faults_check(const struct machine *m, const struct logstore_job *job);

/* What the machine's node stamps as leader, instead of the honest time. */
uint64_t clock_faults_stamp(struct machine *m, uint64_t honest_ns);

#endif
