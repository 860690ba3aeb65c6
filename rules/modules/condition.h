/* Resolves each `if` on a Boolean argument of a module or procedure. */
#ifndef RULES_MODULES_CONDITION_H
#define RULES_MODULES_CONDITION_H

#include "rules/modules/pieces.h"

/* The conditions are `flag`, `!flag`, and either followed by `&& …`. The branch that remains loses
 * its braces, and the other is not compiled, so it may name what the contract lacks. */
err conditions_resolve(struct expander *x, struct span text, struct span *ret) ERR_MUST_USE;

#endif
