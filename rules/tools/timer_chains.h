/* Finds recurring timers that keep the prices of their first day. A timer without `dated` passes
 * its legal date on to the timers that it schedules (section 8.3 of the language), so a cycle of
 * them never sees a later value of a term. It is advisory, as lint.h is. */
#ifndef RULES_TOOLS_TIMER_CHAINS_H
#define RULES_TOOLS_TIMER_CHAINS_H

#include "rules/rules.h"

/* The texts live as long as the program. */
struct rules_stale_term {
    struct bytes event, term;
    uint32_t line; /* of the event */
};

/* True if event `index` is a timer that can have the legal date of such a cycle, and computes an
 * amount from a term at that date. Any thread. */
bool rules_stale_term(const struct rules_program *program, size_t index,
                      struct rules_stale_term *ret);

#endif
