/* Notices timers that multiply: an event whose timers, generation after generation, each schedule
 * two or more of their own kind. This only feeds an alarm. It is not part of the state, affects no
 * outcome, and is reset when the node restarts. Use this module only on the event loop. */
#ifndef LEDGER_STATE_TIMER_GROWTH_H
#define LEDGER_STATE_TIMER_GROWTH_H

#include "ledger/state/timers.h"

struct timer_lineage {
    char contract[NAME_BYTES_MAX + 1], event[NAME_BYTES_MAX + 1]; /* empty in an unused slot */
    uint64_t fired, scheduled; /* since one of them first scheduled several */
    uint32_t generations;
    uint64_t generation_position; /* of the record with which the latest generation began */
};

/* An event whose timers multiply, or NULL. Valid until the next block. */
const struct timer_lineage *ledger_timers_multiplying(const struct ledger *l);

/* ---- internal to ledger/ ---- */

enum { TIMER_LINEAGES_MAX = 8 };

struct timer_growth {
    struct timer_lineage lineages[TIMER_LINEAGES_MAX];
};

/* Counts a timer that has fired with that outcome, and whose record has that position. */
void timer_growth_record(struct timer_growth *g, const struct timer *timer,
                         const struct rules_out *out, uint64_t position);

/* Forgets a contract's counts after its timers were cancelled. */
void timer_growth_forget(struct timer_growth *g, struct bytes contract);

#endif
