/* Finds quotients of whole numbers that reach an amount. The compiler refuses
 * `fee * (months / 12)`, but not the same quotient under a name, and deployed contracts must keep
 * compiling. From level 6 a ledger records the result (wrong_charges.h), so it must not change. */
#ifndef RULES_TOOLS_QUOTIENTS_H
#define RULES_TOOLS_QUOTIENTS_H

#include "rules/rules.h"

/* Reports the token of each such division in event `index`, possibly more than once. It follows
 * `let`, definitions, `?:`, arithmetic, `min`, `max` and `sum`, but not rows, lists or records. Any
 * thread. */
void rules_truncated_quotients(const struct rules_program *program, size_t index, void *to,
                               void (*on_quotient)(void *to, uint32_t token));

#endif
