#include "cli/common/policy_level.h"

#include "ledger/state/level.h"
#include "rules/access/policy.h"

err policy_level_check(struct bytes text, uint32_t level, struct errtext *reterr)
{
    if (level >= LEVEL_4 || rules_policy_language(text) != RULES_POLICY_REMOVING) {
        return err_ok();
    }
    return err_fail(reterr, ERR_INVALID,
                    "a read policy with `access 2` needs feature level 4, and the ledger has "
                    "level %u; raise it (`concordat upgrade status`), or found it with --level 4",
                    level);
}
