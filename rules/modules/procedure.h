/* Replaces each `do` with its procedure's statements. */
#ifndef RULES_MODULES_PROCEDURE_H
#define RULES_MODULES_PROCEDURE_H

#include "rules/modules/pieces.h"

/* The text has no `include`. The result has no procedures and no `needs` either. */
err procedures_insert(struct expander *x, struct span text, struct span *ret) ERR_MUST_USE;

#endif
