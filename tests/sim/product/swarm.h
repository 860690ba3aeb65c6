/* With --timers, which level 5 implies, clients also use a contract whose timers multiply
 * (swarm.rules) and one that is linked to it. Weeks pass in an instant, and all disks are low for a
 * while. From level 5 on, majorities pause and resume the contract and cancel its timers, by joint
 * signature or by vote. swarm_book.h judges the records; this judges the leader:
 *
 *   - It proposes no block for a contract's timers while it refuses business for lack of space.
 *   - It does not keep proposing timer blocks while a payment waits.
 *   - From level 5 on, clause 0.6 rejects none of the requests that it chooses (model.c). */
#ifndef TESTS_SIM_PRODUCT_SWARM_H
#define TESTS_SIM_PRODUCT_SWARM_H

#include "tests/sim/product/machine.h"
#include "tests/sim/product/rpc.h"

enum { SWARM_DISK_LOW_MIB = 2 };

/* Does nothing without --timers. */
void swarm_start(struct world *w);
void swarm_free(struct world *w);

/* What a disk with so much space reports. */
uint64_t swarm_free_bytes(const struct world *w, uint64_t free_bytes);

/* The request was refused or void with PAUSED. That must be possible. */
void swarm_check_paused(struct world *w, uint64_t request);

/* Whether the contract's timers are being swept, and that waits for the clocks. */
bool swarm_is_stalled(const struct world *w);

/* The contract runs, and no timer is due. */
bool swarm_is_idle(const struct world *w);

/* All has healed: exactly the expected timers wait. */
void swarm_check_end(struct world *w);

#endif
