/* Runs the tests in a read policy. */
#ifndef RULES_TOOLS_POLICY_TESTS_H
#define RULES_TOOLS_POLICY_TESTS_H

#include "rules/access/policy.h"

/* As rules_test_run. A party reads an item if the policy or the inferred permissions allow it. */
void rules_policy_test_run(const struct rules_policy *policy, size_t index, int64_t *steps,
                           struct rules_test_result *ret);

#endif
