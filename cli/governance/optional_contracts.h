/* Which optional contracts of a template a new settings file should name. */
#ifndef CLI_GOVERNANCE_OPTIONAL_CONTRACTS_H
#define CLI_GOVERNANCE_OPTIONAL_CONTRACTS_H

#include "cli/governance/templates.h"

/* Returns the set of parts (optional.h) with a label that work on the profile's ledger: it has
 * their contract, and a sufficient feature level. The set is empty with --offline, without a
 * profile, and, after a note, if the ledger does not answer soon. It has no policy-only part. */
uint32_t optional_contracts_available(const struct given *g, struct template_input *in);

#endif
