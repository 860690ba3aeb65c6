/* Replaces each `include` with its module's declarations. */
#ifndef RULES_MODULES_INCLUDE_H
#define RULES_MODULES_INCLUDE_H

#include "rules/modules/pieces.h"

/* The result still has the modules' `needs` and procedures. The modules are listed in *x. */
err includes_insert(struct expander *x, struct span source, struct span *ret) ERR_MUST_USE;

#endif
