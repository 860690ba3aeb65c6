/* Damage to the last synced writes of a log, which recovery cannot tell from a torn write. */
#ifndef TESTS_SIM_PRODUCT_TAILS_H
#define TESTS_SIM_PRODUCT_TAILS_H

#include "tests/sim/product/machine.h"

/* Destroys the write that holds this entry, and all later ones, on a machine that has lost power.
 * False, and nothing changes: the log store itself would notice, as it does for `rot`. */
bool tails_damage(struct machine *m, uint64_t index);

/* One random fault: a machine loses power and the tail of its log. */
void tails_fault(struct world *w);

/* The machines whose logs are not restored yet, by bit. */
uint32_t tails_lost(const struct world *w);

/* Call after each turn: notices that the machine's log is restored. */
void tails_turn(struct machine *m);

#endif
