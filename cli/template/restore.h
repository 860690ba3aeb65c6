/* Rewrites an earlier version of a contract, and its read policy, as the next version. The result
 * is an ordinary source: only its heading, its tests and what carry_over.h adds are new. */
#ifndef CLI_TEMPLATE_RESTORE_H
#define CLI_TEMPLATE_RESTORE_H

#include "cli/template/template.h"

struct restore_request {
    const struct rules_program *old;
    struct bytes policy;                /* of `old`; may be empty */
    const struct rules_program *latest; /* the version to replace */
    int32_t effective;
    const struct rules_env *env; /* of the ledger */
};

struct restored {
    struct bytes text, policy;
    const char *notes;             /* what was adapted: "table late, max 900 in table member" */
    size_t tests_removed;          /* they fail with the new date or limits */
    struct rules_program *program; /* the caller frees it, also after a failure */
};

/* Renders the next version and checks it as the ledger would. INVALID or LIMIT; if `ret->text` is
 * not empty then, an author can correct it. */
err restore_build(const struct restore_request *request, struct arena *a, struct restored *ret,
                  struct errtext *reterr) ERR_MUST_USE;

struct restore_match {
    bool rules, policy;
    const char *notes; /* as above */
};

/* Whether `next` is what restore_build makes of `old`, apart from layout, comments and tests. It
 * trusts no comment: it derives the source again and compares tokens. */
struct restore_match restore_compare(const struct rules_program *old, struct bytes old_policy,
                                     const struct rules_program *next, struct bytes next_policy,
                                     struct arena *a);

#endif
