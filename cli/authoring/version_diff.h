/* Compares two versions of a contract offline: the changes, their effect on clients, and whether a
 * ledger would accept the upgrade. */
#ifndef CLI_AUTHORING_VERSION_DIFF_H
#define CLI_AUTHORING_VERSION_DIFF_H

#include <jansson.h>

#include "cli/common/source_map.h"
#include "rules/rules.h"

struct compared_version {
    const struct rules_program *program;
    struct bytes text; /* with the tests that are kept outside it */
};

/* A new object; `parts` as in proposal_diff.h, `refused` is null or the sentence of a ledger:
 *   {"against":1,"parts":[...],"warnings":["..."],"refused":null}
 * Runs the tests of `new`, as a deployment does, and locates a failure with its map. */
json_t *version_diff_check(struct compared_version old, struct compared_version new,
                           const struct source_map *map);

/* Its changes and warnings for people. Tests are only counted. */
void version_diff_print(const json_t *judged);

#endif
