/* Which release each machine runs, and the ledger's level (ledger/state/level.h). With the fault
 * `upgrade` some machines begin with one that knows level 1 alone. They are upgraded one by one, as
 * they restart, and some go back, by mistake also when the level is raised. Meanwhile two officers
 * ask for the level to be raised, also wrongly. Once all has healed every machine is upgraded, and
 * the level can be raised. */
#ifndef TESTS_SIM_PRODUCT_RELEASES_H
#define TESTS_SIM_PRODUCT_RELEASES_H

#include "tests/sim/product/machine.h"

struct sim_releases *releases_new(struct world *w);
void releases_free(struct sim_releases *r);

/* The machine is bought, and about to start: with which release. */
void releases_bought(struct machine *m);
void releases_starting(struct machine *m);

/* All are upgraded, and nobody goes back any more. */
void releases_heal(struct world *w);

/* Nothing that was asked for is still open, and what had to be raised is. */
bool releases_are_idle(const struct world *w);

/* A leader admits a request to raise the level: all nodes know it, as far as it can tell. */
void releases_admitted(const struct machine *m);

/* The machine has opened its ledger, or applied a block: its release must know the level. */
void releases_check_level(struct machine *m);

/* It sends a frame of Raft: only to who knows its ledger's level. */
void releases_check_sent(const struct machine *m, uint64_t to);

#endif
