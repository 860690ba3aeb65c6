/* Finds who could read more under one contract version and policy than under another. It compares
 * rules, not rows, so it can name a reader who gains nothing in the present state. */
#ifndef CLI_GOVERNANCE_READ_WIDENING_H
#define CLI_GOVERNANCE_READ_WIDENING_H

#include <jansson.h>

#include "rules/rules.h"

struct read_rules {
    const struct rules_program *program;
    struct bytes policy; /* may be empty */
};

/* A new object: {"readers":{"everybody":["table member"]},"not_sensitive":["table case"]} */
json_t *read_widening(const struct read_rules *before, const struct read_rules *after);

/* The same, and `after`'s "version", if that lifts an `only` or `secret`; otherwise NULL. */
json_t *read_opening(const struct read_rules *before, const struct read_rules *after);

#endif
