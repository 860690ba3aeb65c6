/* The roles that a party keeps when a new version gives one of hers to a successor.
 *
 *   [{"party":"pmo.old","successor":"pmo.new","contract":"solar.hill","roles":["grid"]}]
 *
 * There is one entry for each contract in which she keeps any, the version's own first. */
#ifndef CLI_GOVERNANCE_HANDOVER_REVIEW_H
#define CLI_GOVERNANCE_HANDOVER_REVIEW_H

#include <jansson.h>

#include "cli/governance/version_list.h"
#include "rules/rules.h"

/* Appends to the array. `proposed` follows the deployed versions of its contract. Fails with
 * TIMEOUT. */
err handover_review(const struct version_list *deployed, const struct rules_registry *registry,
                    const struct rules_program *proposed, json_t *kept) ERR_MUST_USE;

#endif
