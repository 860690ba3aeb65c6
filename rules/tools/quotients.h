/* Finds quotients of whole numbers that reach an amount. The compiler refuses
 * `fee * (months / 12)`, but not the same quotient under a name, and deployed contracts must keep
 * compiling. It is advisory, as lint.h is. */
#ifndef RULES_TOOLS_QUOTIENTS_H
#define RULES_TOOLS_QUOTIENTS_H

#include "rules/rules.h"

/* Reports the line of each such division in event `index`, possibly more than once. It follows
 * `let`, definitions, `?:` and arithmetic, but not rows, lists or records. Any thread. */
void rules_truncated_quotients(const struct rules_program *program, size_t index, void *to,
                               void (*on_quotient)(void *to, uint32_t line));

#endif
