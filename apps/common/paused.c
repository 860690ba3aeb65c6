#include "apps/common/paused.h"

#include "cli/governance/pauses.h"

err paused_check(struct session *s, const char *contract)
{
    struct contract_info info;
    TRY(pause_ask(s, bytes_text(contract), &info));
    if (info.paused_since_s == 0) {
        return err_ok();
    }
    s->refusal.reason = REASON_PAUSED;
    return err_fail(&s->why, ERR_DENIED,
                    "%s is paused by the institutions, so no bank file or document is issued; run "
                    "this again once they resume it",
                    contract);
}
