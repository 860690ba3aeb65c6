/* Finds an `only` on accounts that would have no effect: a node shows a transfer, with both of its
 * accounts, to the readers of either. From level 6 a ledger records the result and its message. */
#ifndef RULES_ACCESS_POLICY_LEAKS_H
#define RULES_ACCESS_POLICY_LEAKS_H

#include "rules/access/policy.h"

/* Fails with INVALID if the policy takes an account family from a party of the header who still
 * reads the other side of one of its transfers, whatever the state. A family without keys, or with
 * only enumerations, reveals nothing that way. */
err rules_policy_leaks_check(const struct rules_policy *policy,
                             struct errtext *reterr) ERR_MUST_USE;

#endif
