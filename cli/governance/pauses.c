#include "cli/governance/pauses.h"

#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "rules/model/civil.h"
#include "rules/rules.h"

static const struct {
    const char *name;
    int64_t seconds;
} UNITS[] = {{"s", 1}, {"min", 60}, {"h", 3600}, {"d", 86400}};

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

err pause_ask_timers(struct session *s, struct bytes contract, struct timers_reply **ret)
{
    const struct timers_request q = {.contract = contract, .page_size = 1};
    struct bytes answer;
    timers_request_encode(&q, &s->request);
    TRY(session_ask(s, METHOD_TIMERS, &answer));
    return timers_reply_decode(answer, &s->arena, ret, &s->why);
}

bool pause_grace_given(struct bytes args, int64_t *ret_s)
{
    struct rules_arg arg;
    size_t at = 0;
    bool more = false;
    while (!failed(rules_args_next(args, &at, &arg, &more)) && more) {
        if (arg.kind == RULES_ARG_INT && bytes_equal(arg.name, bytes_text("grace"))) {
            *ret_s = arg.number;
            return true;
        }
    }
    return false;
}

err pause_grace_parse(const char *text, int64_t *ret_s, struct errtext *reterr)
{
    const size_t digits = strspn(text, "0123456789");
    const int64_t number = digits > 0 && digits < 10 ? strtoll(text, NULL, 10) : -1;
    for (size_t i = 0; number >= 0 && i < sizeof UNITS / sizeof *UNITS; i++) {
        *ret_s = number * UNITS[i].seconds;
        if ((strcmp(text + digits, UNITS[i].name) == 0 || strcmp(text, "0") == 0) &&
            *ret_s <= PAUSE_GRACE_SECONDS_MAX) {
            return err_ok();
        }
    }
    return err_fail(reterr, ERR_INVALID,
                    "--grace '%s': expected 0, same, or up to %dd as a whole number with the unit "
                    "s, min, h or d, such as 48h",
                    text, PAUSE_GRACE_DAYS_MAX);
}

void pause_grace_print(int64_t seconds, char ret[PAUSE_GRACE_TEXT_SIZE])
{
    size_t used = 0;
    for (size_t i = sizeof UNITS / sizeof *UNITS; i-- > 0;) {
        const long long count = seconds / UNITS[i].seconds;
        seconds %= UNITS[i].seconds;
        if (count != 0 || (i == 0 && used == 0)) {
            used += (size_t)snprintf(ret + used, PAUSE_GRACE_TEXT_SIZE - used, "%s%lld%s",
                                     used == 0 ? "" : " ", count, UNITS[i].name);
        }
    }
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
