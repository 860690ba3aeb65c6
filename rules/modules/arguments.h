/* Checks the arguments of a module, once they have replaced its parameters. */
#ifndef RULES_MODULES_ARGUMENTS_H
#define RULES_MODULES_ARGUMENTS_H

#include "rules/modules/pieces.h"

/* Evaluates and removes each `needs A == B else "…"` of a module whose conditions are resolved.
 * Fails with INVALID if one does not hold, or if an argument that chooses declarations is not true
 * or false. */
err arguments_check(struct expander *x, const struct piece *include,
                    struct span *module) ERR_MUST_USE;

#endif
