/* Which optional contracts of a template a new settings file should name. */
#ifndef CLI_GOVERNANCE_OPTIONAL_CONTRACTS_H
#define CLI_GOVERNANCE_OPTIONAL_CONTRACTS_H

#include "cli/governance/templates.h"

#define HOLDS_CONTRACT "registry.holds"

/* Returns the set of parts (optional.h) with a label that work on the profile's ledger: it has
 * their contract, and a sufficient feature level. The set has no policy-only part. With --offline,
 * without a profile, or if the ledger does not answer soon, it has only the register of holds, with
 * which every ledger is founded. */
uint32_t optional_contracts_available(const struct given *g, struct template_input *in);

/* Sets in->safeguards to the optional contracts that a contract reads even if its settings do not
 * name them, because it would delete or claim too much without them: the register of holds, and
 * that of a delivered template's lines without a label. With a session, which may be NULL, these
 * are only the ones that its ledger has, and reterr must be its `why`. */
err optional_contracts_find_safeguards(struct session *s, struct template_input *in,
                                       struct errtext *reterr) ERR_MUST_USE;

#endif
