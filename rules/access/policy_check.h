/* The checks of the policy compiler: subjects, expressions, cost bounds and index routes. Errors
 * end the compilation through compile_fail. */
#ifndef RULES_ACCESS_POLICY_CHECK_H
#define RULES_ACCESS_POLICY_CHECK_H

#include "rules/access/policy_model.h"
#include "rules/typecheck/check.h"

struct policy_checker {
    struct checker k;
    struct rules_policy *policy;
    struct policy_statement *statement; /* being compiled */
    struct pointers targets, rules;
};

/* Resolves a subject of the policy's own contract. */
struct policy_target *policy_check_subject(struct policy_checker *pc,
                                           const struct rules_subject *subject, uint32_t token);

/* A `to` line as parsed. Checking completes the trees in place, so each is used once. */
struct policy_reader_syntax {
    uint32_t token;
    struct node *party, *condition; /* either may be NULL */
    struct bytes variable;          /* of `anyone as`, or empty */
    bool representatives;
};

/* Adds the rule for a resolved subject. */
void policy_check_rule(struct policy_checker *pc, const struct rules_subject *subject,
                       const struct policy_reader_syntax *reader);

/* Sets the condition under which a row of `policy->mandates` is in force. */
void policy_check_mandate(struct policy_checker *pc, struct node *condition);

#endif
