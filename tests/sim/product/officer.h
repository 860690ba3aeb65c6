/* Who takes part in the present epoch: an officer who asks for changes of the node table and for
 * leadership to be handed over, the machines that join, and what the table says, as far as any node
 * has applied it. */
#ifndef TESTS_SIM_PRODUCT_OFFICER_H
#define TESTS_SIM_PRODUCT_OFFICER_H

#include "ledger/ledger.h"
#include "tests/sim/product/fixture.h"
#include "tests/sim/product/machine.h"

struct sim_officer *officer_new(struct world *w);
void officer_free(struct sim_officer *o);

/* The machine has applied a block that changes the table, as the first one. */
void officer_table(struct machine *m);

/* An operator does what the alarm `catching-up` tells of a node that was off while most others were
 * exchanged, and knows fewer than two voters: it gets a new table, once. */
void officer_help(struct world *w);

/* What the table wishes of the node with this number. */
enum ledger_wish officer_wish(const struct world *w, uint32_t number);

/* Bit number: nodes that are wished as voters; nodes that are not removed. */
uint32_t officer_voters(const struct world *w);
uint32_t officer_members(const struct world *w);

/* Machines that have lost what they had, or may have. */
uint32_t officer_hurt(const struct world *w);

/* The machine may lose what it has: no quorum is lost with it, now or by a change under way. */
bool officer_may_lose(const struct world *w, const struct machine *m);

/* Nothing that was asked for is still open, and whoever was added has started. */
bool officer_is_idle(const struct world *w);

#endif
