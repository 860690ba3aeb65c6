/* When a majority is lost (ledger/state/recovery.h). Machines burn at random, or all but one by
 * order. The institutions then stop the others for good, and bring all disks that can be read to
 * one *desk*, a machine on which commands run and no node. There the product's own code chooses the
 * disk that reaches furthest and makes the data of new nodes from it, with a document that enough
 * of them have signed; others are refused. The ledger goes on in a new epoch, with other machines.
 *
 *   old machines --burn, stop--> desk: choose, sign, begin --> new machines
 *        \--some are started again later, and must be told that their epoch is over
 *
 * What the survivor had must be there, byte for byte; what was lost can be asked for again. No
 * proposal stays open for votes. */
#ifndef TESTS_SIM_PRODUCT_RECOVER_H
#define TESTS_SIM_PRODUCT_RECOVER_H

#include "tests/sim/product/machine.h"

struct sim_recovery *recovery_new(struct world *w);
void recovery_free(struct world *w);
/* Of the epochs that are over; while there are still events. */
void recovery_free_machines(struct world *w);

/* All machines but this one are lost for good, now. */
void recovery_burn(struct world *w, struct machine *survivor);

/* With two hosts, each fire takes both machines of one, and nothing that was acknowledged may be
 * lost. This lets the faults go on until that has happened once. */
void recovery_lose_host(struct world *w);

/* No majority is lost for which nothing was done yet. */
bool recovery_is_idle(const struct world *w);

#endif
