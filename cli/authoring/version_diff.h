/* Compares two versions of a contract offline: the changes, their effect on clients, and whether a
 * ledger would accept the upgrade. */
#ifndef CLI_AUTHORING_VERSION_DIFF_H
#define CLI_AUTHORING_VERSION_DIFF_H

#include <jansson.h>

#include "rules/rules.h"

/* A new object; `parts` as in proposal_diff.h, `refused` is null or the sentence of a ledger:
 *   {"against":1,"parts":[...],"warnings":["..."],"refused":null}
 * Runs the tests of `next`, as a deployment does. */
json_t *version_diff_check(const struct rules_program *last, const struct rules_program *next);

/* Its changes and warnings for people. Tests are only counted. */
void version_diff_print(const json_t *judged);

#endif
