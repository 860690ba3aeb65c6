#include "server/monitor/expiry.h"

#include <stdio.h>

#include "base/require.h"
#include "server/gossip.h"
#include "server/parts.h"

enum { DAY_S = 86400 };

int64_t expiry_days(int64_t ends_s, int64_t now_s)
{
    int64_t left_s = ends_s - now_s;
    return left_s / DAY_S - (left_s % DAY_S < 0);
}

const struct expiry_step *expiry_step(int64_t days_left)
{
    static const struct expiry_step STEPS[] = {
#define STEP_ROW(days, weight) {days, EXPIRY_##weight},
        EXPIRY_STEPS(STEP_ROW)
#undef STEP_ROW
    };
    const struct expiry_step *reached = NULL;
    for (size_t i = 0; i < sizeof STEPS / sizeof *STEPS && days_left < STEPS[i].days; i++) {
        reached = &STEPS[i];
    }
    return reached;
}

/* "has 59 days left", "has ended". */
static void say_left(int64_t days_left, char ret[40])
{
    if (days_left < 0) {
        snprintf(ret, 40, "has ended");
    } else if (days_left == 0) {
        snprintf(ret, 40, "has less than a day left");
    } else {
        snprintf(ret, 40, "has %lld day%s left", (long long)days_left, days_left == 1 ? "" : "s");
    }
}

void expiry_update_alarm(struct node *n, enum alarm_code code, const struct ledger_node *about,
                         int64_t days_left)
{
    const struct expiry_step *step = expiry_step(days_left);
    char left[40];
    require(code == ALARM_CERTIFICATE || code == ALARM_AUTHORITY);
    if (step == NULL) {
        alarm_clear(n, code, about->id);
        return;
    }
    say_left(days_left, left);
    if (code == ALARM_CERTIFICATE) {
        alarm_raise_step(n, code, about->id, step->days, "the certificate of %.*s %s%s",
                         (int)about->name.size, (const char *)about->name.data, left,
                         days_left < 0 ? ", or its authority has: clients refuse the node" : "");
    } else {
        alarm_raise_step(n, code, about->id, step->days,
                         "the authority of %.*s %s: %snone of its certificates is taken from "
                         "clients",
                         (int)about->institution.size, (const char *)about->institution.data, left,
                         days_left < 0 ? "" : "then ");
    }
}

void expiry_second(struct node *n)
{
    for (size_t i = 0; i < n->members.count; i++) {
        const struct ledger_node *row = &n->members.rows[i];
        const struct told *t = gossip_of(n, row->id);
        if (t != NULL && t->id == row->id) {
            expiry_update_alarm(n, ALARM_CERTIFICATE, row, t->certificate_days_left);
        }
    }
}
