#include "ledger/governance/voting_rule.h"

bool voting_needs_notice(const struct deed *asked)
{
    return asked->action == ACTION_PRUNE || govern_shortens_history(asked);
}

/* Any one institution can stop a deletion of history. Two of four shall not take over a third that
 * still has its keys: it votes no. A proposal that can be vetoed waits for its closing date. */
struct ledger_rule voting_rule_of(const struct deed *asked, const struct ledger_proposal *p)
{
    const struct deed_quorum quorum = deed_quorum(asked);
    const bool restores = asked->action == ACTION_KEYS_RESTORE;
    const bool any_veto = voting_needs_notice(asked);
    return (struct ledger_rule){
        .needed = quorum.needed,
        .not_counted = quorum.but,
        .any_veto = any_veto,
        .veto = restores ? asked->args[ARG_INSTITUTION] : bytes_of(NULL, 0),
        .earliest = (restores || any_veto) && p->closes > p->from ? p->closes : p->from,
    };
}

bool ledger_vote_counts(const struct ledger_rule *rule, const struct ledger_vote *vote)
{
    return rule->not_counted.size == 0 || !bytes_equal(vote->institution, rule->not_counted);
}

struct voting_tally voting_count(const struct ledger_rule *rule, const struct ledger_proposal *p)
{
    struct voting_tally tally = {.vetoed = false};
    for (const struct ledger_vote *v = p->votes; v < p->votes + p->vote_count; v++) {
        const bool counts = ledger_vote_counts(rule, v);
        const bool has_veto = rule->any_veto || bytes_equal(v->institution, rule->veto);
        tally.yes += counts && v->ballot == BALLOT_YES;
        tally.silent += counts && v->ballot == BALLOT_NONE;
        tally.vetoed = tally.vetoed || (has_veto && v->ballot == BALLOT_NO);
    }
    return tally;
}
