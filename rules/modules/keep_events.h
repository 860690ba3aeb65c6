/* The events that a `keep` stands for. They call what contracts/modules/retention.rules declares.
 *
 * forget_TABLE deletes the case that its signer names. sweep_TABLE finds the cases itself, page by
 * page, so that its signer need not read them. Both test a row with the same conditions. */
#ifndef RULES_MODULES_KEEP_EVENTS_H
#define RULES_MODULES_KEEP_EVENTS_H

#include "rules/modules/keep_read.h"

/* With the definitions that both events use. */
err keep_add_forget(struct expander *x, const struct keep *k, struct pieces *out) ERR_MUST_USE;

/* `option` is the mark for its lines, or empty. */
err keep_add_sweep(struct expander *x, const struct keep *k, struct bytes option,
                   struct pieces *out) ERR_MUST_USE;

#endif
