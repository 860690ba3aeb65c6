#include "cli/doctor/alarm_groups.h"

#include "base/require.h"

enum cause { CAUSE_CLOCKS, CAUSE_DISK_SPACE };

/* Of two alarms with one cause, the earlier row gives the remedy. */
static const struct member {
    const char *code;
    enum cause cause;
    bool blames_node; /* the cause lies at the node that it names, and at no other */
} MEMBERS[] = {
    {"ledger-time-ahead", CAUSE_CLOCKS, false},
    {"clock-step-held", CAUSE_CLOCKS, false},
    {"clocks-differ", CAUSE_CLOCKS, false},
    {"clock-ahead", CAUSE_CLOCKS, true},
    {"clock-behind", CAUSE_CLOCKS, true},
    {"block-stamped-ahead", CAUSE_CLOCKS, false}, /* names the leader, whoever's clock is wrong */
    {"disks-short", CAUSE_DISK_SPACE, false},
    {"work-needs-space", CAUSE_DISK_SPACE, true},
    {"disk-low", CAUSE_DISK_SPACE, true},
};

/* NULL: the alarm is always a finding of its own. */
static const struct member *member_of(const struct alarm_status *alarm)
{
    for (size_t i = 0; i < sizeof MEMBERS / sizeof *MEMBERS; i++) {
        if (bytes_equal(alarm->code, bytes_text(MEMBERS[i].code))) {
            return &MEMBERS[i];
        }
    }
    return NULL;
}

/* Whether the first alarm's remedy also does for the second. Both are of one array. */
static bool covers(const struct alarm_status *first, const struct alarm_status *second)
{
    const struct member *a = member_of(first);
    const struct member *b = member_of(second);
    if (a == NULL || b == NULL || a->cause != b->cause) {
        return false;
    }
    if (a->blames_node && b->blames_node && !bytes_equal(first->node, second->node)) {
        return false;
    }
    return a == b ? first < second : a < b;
}

size_t alarm_group_head(const struct status_reply *r, size_t index)
{
    require(index < r->alarm_count);
    /* This ends, because an alarm is covered only by one that comes earlier in a fixed order. */
    for (size_t i = 0; i < r->alarm_count; i++) {
        if (covers(&r->alarms[i], &r->alarms[index])) {
            return alarm_group_head(r, i);
        }
    }
    return index;
}
