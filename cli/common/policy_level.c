#include "cli/common/policy_level.h"

#include "ledger/state/level.h"
#include "rules/access/policy.h"

err policy_level_check(struct bytes text, uint32_t level, struct errtext *reterr)
{
    const uint32_t language = rules_policy_language(text);
    const uint32_t needed = language == RULES_POLICY_HIDING     ? LEVEL_5
                            : language == RULES_POLICY_REMOVING ? LEVEL_4
                                                                : LEVEL_3;
    if (text.size == 0 || level >= needed) {
        return err_ok();
    }
    return err_fail(reterr, ERR_INVALID,
                    "a read policy with `access %u` needs feature level %u, and the ledger has "
                    "level %u; raise it with `concordat upgrade raise`",
                    language, needed, level);
}
