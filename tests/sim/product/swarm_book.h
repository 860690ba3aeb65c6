/* What must become of the timers of swarm.rules, computed from the records without the ledger's
 * code:
 *
 *   - A paused contract gets no record.
 *   - A timer fires at most once, never after it was cancelled, and never before its time or the
 *     end of a grace period that has postponed it. In the end, every other due timer has fired.
 *   - From level 5 on, a timer block keeps its budget, and those of governance leave room for the
 *     contracts'. */
#ifndef TESTS_SIM_PRODUCT_SWARM_BOOK_H
#define TESTS_SIM_PRODUCT_SWARM_BOOK_H

#include "ledger/ledger.h"
#include "tests/sim/product/deeds.h"
#include "tests/sim/product/machine.h"

struct swarm_book *swarm_book_new(struct world *w);
void swarm_book_free(struct swarm_book *b);

/* A new block, with all its records. Its decisions follow. */
void swarm_book_block(struct swarm_book *b, const struct machine *m, const struct ledger_result *r,
                      const struct ledger_records *records);

/* The clause that rejects this decision now, or NULL. */
const char *swarm_book_clause(const struct swarm_book *b, enum brake_deed deed);
void swarm_book_decide(struct swarm_book *b, enum brake_deed deed);

/* Blocks above this height are gone. */
void swarm_book_cut(struct swarm_book *b, uint64_t height);

/* The leader keeps the contracts' timers waiting for a good reason. */
void swarm_book_excuse_wait(struct swarm_book *b);

/* Whether the contract is paused after the last block, and whether it was ever stopped, also by
 * blocks that a recovery has lost. */
bool swarm_book_is_paused(const struct swarm_book *b);
bool swarm_book_was_stopped(const struct swarm_book *b);

/* Whether it was paused after block `first`, or a later block up to `last` paused it or cancelled
 * timers. */
bool swarm_book_stopped_between(const struct swarm_book *b, uint64_t first, uint64_t last);

/* How many timers wait, and are due by that time. */
uint64_t swarm_book_waiting(const struct swarm_book *b, uint64_t due_ns);

#endif
