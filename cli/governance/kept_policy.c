#include "cli/governance/kept_policy.h"

#include "cli/governance/proposals.h"
#include "cli/governance/version_list.h"
#include "rules/access/policy.h"
#include "rules/access/policy_renumber.h"

struct bytes kept_policy_for(struct bytes policy, int64_t version, struct arena *a)
{
    struct buf text;
    if (policy.size == 0) {
        return policy;
    }
    buf_init_in(&text, a, 2 * RULES_POLICY_BYTES_MAX);
    rules_policy_renumber(policy, version, &text);
    return arena_copy(a, buf_bytes(&text));
}

err kept_policy_fetch(struct session *s, const struct predecessor *before, struct bytes text,
                      struct arena *a, struct bytes *ret)
{
    const struct proposal_heading heading = proposal_heading(text);
    const struct bytes name = bytes_text(heading.contract);
    struct bytes policy = bytes_text("");
    uint64_t deployed = heading.replaces;
    for (const struct predecessor *p = before; p != NULL; p = p->next) {
        if (bytes_equal(p->contract, name)) {
            const uint64_t replaces = proposal_heading(p->text).replaces;
            deployed = replaces < deployed ? replaces : deployed;
            policy = p->policy.size > 0 ? p->policy : policy;
        }
    }
    if (policy.size == 0 && deployed > 0) {
        struct get_contract_reply *r = NULL;
        const err e = version_fetch(s, name, deployed, &r);
        TRY(session_is_not_found(s, e) ? err_ok() : e);
        policy = failed(e) ? policy : r->policy;
    }
    *ret = kept_policy_for(policy, (int64_t)heading.version, a);
    return err_ok();
}
