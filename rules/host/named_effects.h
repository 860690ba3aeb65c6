/* Canonical effects, which are positional lists, as JSON objects with named fields
 * (docs/reference/clients.md). Never recorded or hashed. Pure; any thread. */
#ifndef RULES_HOST_NAMED_EFFECTS_H
#define RULES_HOST_NAMED_EFFECTS_H

#include "rules/rules.h"

/* Appends the list. The program is the version that produced the effects or a later one; NULL for
 * governance actions. Input that is not canonical is safe, but need not yield JSON. */
void rules_named_effects(const struct rules_program *program, struct bytes effects,
                         struct buf *ret);

#endif
