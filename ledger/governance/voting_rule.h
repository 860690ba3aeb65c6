/* How a proposal is decided. Apply and the answers to readers use the same function, so that the
 * rule shown to a voter is the rule that is applied. Deterministic. */
#ifndef LEDGER_GOVERNANCE_VOTING_RULE_H
#define LEDGER_GOVERNANCE_VOTING_RULE_H

#include "ledger/governance/govern_deed.h"
#include "ledger/governance/proposals.h"

/* Returns the rule for the action in `asked` and the dates of `p`, under the current members and
 * settings. */
struct ledger_rule voting_rule_of(const struct deed *asked, const struct ledger_proposal *p);

/* Whether the action deletes history, or allows it to be deleted sooner. */
bool voting_needs_notice(const struct deed *asked);

struct voting_tally {
    uint32_t yes, silent; /* of the votes that count */
    bool vetoed;
};
struct voting_tally voting_count(const struct ledger_rule *rule, const struct ledger_proposal *p);

#endif
