/* The names that are in use in one event, so that an inserted procedure takes none of them. */
#ifndef RULES_MODULES_SCOPE_H
#define RULES_MODULES_SCOPE_H

#include "rules/modules/pieces.h"

struct scope_name {
    struct bytes text;
    bool is_item;   /* only the variable of a `map` or the like; two of these never meet */
    bool is_header; /* a party, term, table or account, or a name that is only used */
    const struct scope_name *next;
};

/* Copying it is cheap, and the copy grows by itself. */
struct scope {
    const struct scope_name *names;
    size_t count;
};

err scope_of_header(struct expander *x, struct span text, struct scope *ret) ERR_MUST_USE;

/* Keeps later procedures from declaring a name that their caller uses. Otherwise a caller that has
 * not declared it would get the procedure's variable instead of an error. */
err scope_reserve(struct expander *x, struct scope *s, const struct piece *name) ERR_MUST_USE;

/* Adds an event's arguments and variables, and reserves the other names in it. The span runs from
 * its `on` to the end of its block. */
err scope_add_event(struct expander *x, struct scope *s, struct span event) ERR_MUST_USE;

/* Adds a variable, as NAME or else as NAME_2, NAME_3 and so on, and returns the name it got. */
err scope_add_fresh(struct expander *x, struct scope *s, const struct piece *name, bool is_item,
                    struct bytes *ret) ERR_MUST_USE;

/* Whether the name is an argument or variable that lasts beyond one expression. */
bool scope_has_variable(const struct scope *s, struct bytes name);

#endif
