/* Gives parties that join later their roles in the register of legal holds. Reasons of failures are
 * in the session's `why`. */
#ifndef APPS_COMMON_RETENTION_HOLD_SEATS_H
#define APPS_COMMON_RETENTION_HOLD_SEATS_H

#include <jansson.h>

#include "cli/governance/optional_contracts.h"
#include "cli/governance/version_list.h"

/* The parties that need a role, as arrays of names. */
struct hold_seats_wanted {
    const json_t *custodians, *archivists;
};

struct hold_seats_plan {
    const struct upgrade_step *first; /* NULL: nothing changes */
    struct bytes previous;            /* the source that the first step replaces */
};

/* Plans the versions of the register in which each party has its role. `in` is the opened template
 * `holds`, and the plan is in its arena. Appends a sentence to `warnings` for each party that
 * cannot be given one. */
err hold_seats_plan(const struct contract_versions *deployed, struct hold_seats_wanted wanted,
                    struct template_input *in, json_t *warnings,
                    struct hold_seats_plan *ret) ERR_MUST_USE;

/* For a new contract with a retention period, which was written to `path`. Writes the
 * version of the ledger's register for its parties beside it. Its failures are reported as errors,
 * since those parties could place no hold. */
void hold_seats_offer(const struct given *g, struct session *s,
                      const struct rules_program *contract, const char *path);

#endif
