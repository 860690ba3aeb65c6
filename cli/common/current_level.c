#include "cli/common/current_level.h"

#include "ledger/state/level.h"

uint32_t level_current(void)
{
    uint32_t level = LEVEL_KNOWN;
    while (ledger_level_facts(level)->draft) {
        level--;
    }
    return level;
}

err level_require_current(struct session *s)
{
    uint32_t level = 0;
    TRY(session_level(s, &level));
    if (level >= level_current()) {
        return err_ok();
    }
    return err_fail(&s->why, ERR_DENIED,
                    "the ledger has feature level %u, and this command needs level %u; nothing was "
                    "recorded. The institutions repeat `concordat upgrade raise` until it has that "
                    "level",
                    level, level_current());
}
