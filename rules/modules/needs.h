/* What a module needs from the contract that includes it. */
#ifndef RULES_MODULES_NEEDS_H
#define RULES_MODULES_NEEDS_H

#include "rules/modules/pieces.h"

/* needs KIND[?] NAME [(PARAMETERS)] [: TYPE | for TABLE, …] */
struct need {
    const struct piece *kind, *name;
    const struct piece *parameters; /* the `(`; NULL unless it is a definition or procedure */
    const struct piece *end;
    bool is_optional; /* a procedure that the contract may leave out; its calls then vanish */
    struct span unless_forgotten; /* the tables whose `forget_` events make it required */
};

/* Reads the declaration that begins at `needs`. Fails with INVALID. */
err need_read(struct expander *x, const struct piece *needs, struct need *ret) ERR_MUST_USE;

/* Checks every `needs` of a text whose modules are inserted. INVALID, at the `include` or at the
 * declaration that does not fit. */
err needs_check(struct expander *x, struct span text) ERR_MUST_USE;

/* The number of items between the bracket and its counterpart. */
size_t count_items(const struct piece *bracket);

#endif
