#include "cli/governance/pauses.h"

#include "base/clock.h"
#include "rules/model/civil.h"

err pause_ask(struct session *s, struct bytes contract, struct contract_info *ret)
{
    const struct get_contract_request q = {.name = contract};
    struct get_contract_reply *r = NULL;
    struct bytes answer;
    get_contract_request_encode(&q, &s->request);
    TRY(session_ask(s, METHOD_GET_CONTRACT, &answer));
    TRY(get_contract_reply_decode(answer, &s->arena, &r, &s->why));
    *ret = r->contract;
    return err_ok();
}

void pause_print(const struct contract_info *contract, uint64_t now_ns, FILE *to)
{
    const bool paused = contract->paused_since_s != 0;
    const struct civil_time at = {
        .seconds = (int64_t)(paused ? contract->paused_since_s : contract->grace_end_s)};
    char time[CIVIL_TIME_TEXT_MAX];
    if ((!paused && contract->grace_end_s <= now_ns / NS_PER_S) || !civil_time_valid(at)) {
        return;
    }
    (void)civil_time_print(at, time);
    (void)fprintf(to, "%.*s %s %s\n", (int)contract->name.size, (const char *)contract->name.data,
                  paused ? "accepts no requests and fires no timers: it is paused since"
                         : "is in the grace period after a pause: missed deadlines are extended to",
                  time);
}
