/* Institutions decide together (ledger/governance/proposals.h) once the ledger is at level 2. Each
 * proposes other settings, votes, changes its mind, takes proposals back and lets dates pass, at
 * any node, until each request has its answer; some requests are wrong, and some are sent again.
 * What must come of it: council_book.h. */
#ifndef TESTS_SIM_PRODUCT_COUNCIL_H
#define TESTS_SIM_PRODUCT_COUNCIL_H

#include "tests/sim/product/machine.h"

struct sim_council *council_new(struct world *w);
void council_free(struct sim_council *c);

/* The ledger is at level 2, perhaps not for the first time. */
void council_begin(struct world *w);

/* Another institution has joined, perhaps not for the first time. */
void council_joined(struct world *w, uint32_t institution);

/* All has healed: nothing that was asked for is still open. */
bool council_is_idle(const struct world *w);

#endif
