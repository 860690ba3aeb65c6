/* Finds the parties that rows and effects refer to, in one pass over their canonical JSON and
 * without allocating, because every access-controlled read needs them. They are the parties that
 * rules/access/filter.h checks. Non-canonical input yields a subset. The arena is not used. */
#ifndef RULES_ACCESS_OWNERS_SCAN_H
#define RULES_ACCESS_OWNERS_SCAN_H

#include "rules/access/owners.h"

/* Reports the parties in rows of that table: {"key":["2026-07-01","c01"],"row":{"energy":"1.000
 * Wh"}} */
void rules_owners_scan_rows(const struct rules_program *program, size_t table,
                            const struct bytes *json, size_t count, const struct rules_owners *to);

/* Reports the parties in the postings and rows in a list of effects, except the tables that
 * `secret` marks by their index. `secret` may be NULL. */
void rules_owners_scan_effects(const struct rules_program *program, const bool *secret,
                               struct bytes json, const struct rules_owners *to);

/* Whether a list of effects posts to or from an account. `keys` is in the form of
 * rules_key_print. */
bool rules_effects_post(struct bytes json, struct bytes family, struct bytes keys);

#endif
