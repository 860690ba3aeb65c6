/* Undoes all versions after a given one. Each effective date on which one of them applies gets a
 * new version, with the rules that applied on that date while the given version was the latest:
 *
 *     deployed   1: 2020-01-01   2: 2026-07-01   3: 2026-12-01   4: 2026-03-01
 *     restore 2  5: 2026-03-01, rules of 1       6: 2026-12-01, rules of 2
 *
 * A plan depends only on the deployed versions. Once some of its steps are deployed, the same
 * request yields the remaining ones. */
#ifndef CLI_GOVERNANCE_RESTORATION_H
#define CLI_GOVERNANCE_RESTORATION_H

#include <jansson.h>

#include "cli/governance/version_list.h"
#include "cli/template/restore.h"

struct restoration_step {
    int64_t rules_of, displaces; /* versions */
    int32_t effective;
    struct restored version;
    struct bytes displaced_text;
    struct bytes args; /* of contract_deploy */
    bool keeps_policy; /* the restored version had none, so the latest one's stays */
};

struct restoration {
    struct arena arena;
    struct rules_registry *registry;
    const struct contract_versions *contract;
    struct restoration_step steps[UPGRADE_STEPS_MAX]; /* by date; empty if already restored */
    size_t count;
    int32_t unplanned; /* the first date beyond the last step that needs one; or INT32_MAX */
};

/* Fails with DENIED if there is no such contract or version. After INVALID or LIMIT, the last step
 * may have a text that an author can correct. The result must be closed in any case. */
err restoration_plan(struct session *s, const char *contract, uint64_t version,
                     struct restoration *ret) ERR_MUST_USE;

void restoration_close(struct restoration *r);

/* Describes a version with the rules of an earlier one. `widening` (read_widening.h) compares it
 * with today's, or is null if the version applies only to past days.
 *
 *   {"version":3,"rules_of":1,"same_policy":true,"adapted":"table late","widening":{...}} */
err restoration_describe_step(const struct restoration *r, const struct restoration_step *step,
                              json_t **ret) ERR_MUST_USE;

/* The same for any proposed version. *ret is NULL unless it brings back the rules of one of the
 * most recent versions in place of other rules. Of several, it names the oldest. */
err restoration_recognize(const struct contract_versions *c, const struct rules_program *next,
                          struct bytes policy, json_t **ret) ERR_MUST_USE;

#endif
