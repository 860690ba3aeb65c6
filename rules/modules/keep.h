/* Replaces each `keep` of a source by the events that delete its rows. */
#ifndef RULES_MODULES_KEEP_H
#define RULES_MODULES_KEEP_H

#include "rules/modules/pieces.h"

struct keep;

/* The events follow the other declarations, so they can use every definition. They are in the
 * order of their clauses, in which clients send them. *ret_keeps is NULL if there is no `keep`.
 * Fails with INVALID or LIMIT. */
err keeps_expand(struct expander *x, struct span text, struct span *ret,
                 const struct keep **ret_keeps) ERR_MUST_USE;

/* Fails with INVALID if there is a `keep`, but nothing says what becomes of some table, or the
 * events contradict it; if a `prepare` writes; or if rows are forgotten without a procedure that
 * their module then needs. `text` is `source` with its procedures inserted. */
err keeps_check(struct expander *x, struct span source, struct span text,
                const struct keep *keeps) ERR_MUST_USE;

#endif
