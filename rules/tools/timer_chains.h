/* Finds recurring timers that keep the prices of their first day. A timer without `dated` passes
 * its legal date on to the timers that it schedules (section 8.3 of the language), so a cycle of
 * them never sees a later value of a term. From level 6 a ledger records the result
 * (wrong_charges.h), so it must not change. */
#ifndef RULES_TOOLS_TIMER_CHAINS_H
#define RULES_TOOLS_TIMER_CHAINS_H

#include "rules/rules.h"

/* The texts live as long as the program. */
struct rules_stale_term {
    struct bytes event, term;
    uint32_t token, line; /* of the event */
};

/* Reports each timer that can have the legal date of such a cycle, and computes an amount from a
 * term at that date. Any thread. */
void rules_stale_terms(const struct rules_program *program, void *to,
                       void (*on_term)(void *to, const struct rules_stale_term *stale));

#endif
