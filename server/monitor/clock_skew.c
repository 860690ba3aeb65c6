#include "server/monitor/clock_skew.h"

#include <stdio.h>

#include "server/parts.h"

enum { WRONG_SECONDS = 3 }; /* a frame may be late on a busy machine, not three in a row */
enum { NAMES_BYTES_MAX = 96 };

static uint64_t distance(uint64_t a, uint64_t b)
{
    return a > b ? a - b : b - a;
}

enum clock_verdict clock_skew_classify(const struct time_verdict *v, uint64_t clock_ns)
{
    size_t near = 0;
    for (size_t i = 0; i < v->count; i++) {
        near += distance(v->clocks[i].clock_ns, v->median_ns) <= CLOCK_AHEAD_NS_MAX;
    }
    if (distance(clock_ns, v->median_ns) <= CLOCK_AHEAD_NS_MAX) {
        return CLOCK_IN_SYNC;
    }
    if (near <= v->count / 2) {
        return CLOCK_DOUBTFUL;
    }
    return clock_ns > v->median_ns ? CLOCK_AHEAD : CLOCK_BEHIND;
}

bool clocks_offset(const struct node *n, uint64_t id, int64_t *ret_ns)
{
    const struct ledger_time *t = &n->clocks.time;
    uint64_t clock_ns = 0;
    for (size_t i = 0; i < t->source_count; i++) {
        if (t->sources[i].member.id == id && ledger_time_clock_of(t, i, &clock_ns)) {
            *ret_ns = (int64_t)(clock_ns - t->verdict.median_ns);
            return true;
        }
    }
    return false;
}

static void raise_wrong(struct node *n, uint64_t id, enum clock_verdict verdict, uint64_t off_ns)
{
    const struct ledger_node *row = node_row(n, id);
    unsigned long long seconds = off_ns / NS_PER_S;
    if (verdict == CLOCK_DOUBTFUL) {
        alarm_raise(n, ALARM_CLOCKS_DIFFER, 0,
                    "the clocks of the nodes differ by %llu s, and too few agree to tell which is "
                    "right",
                    seconds);
        return;
    }
    bool ahead = verdict == CLOCK_AHEAD;
    alarm_raise(n, ahead ? ALARM_CLOCK : ALARM_CLOCK_BEHIND, id,
                "the clock of %.*s is %llu s %s the others'", row == NULL ? 1 : (int)row->name.size,
                row == NULL ? "?" : (const char *)row->name.data, seconds,
                ahead ? "ahead of" : "behind");
}

/* The institutions whose clocks ask for a step, or those whose clocks do not. */
static void list_institutions(const struct node *n, bool ahead, char ret[NAMES_BYTES_MAX])
{
    const struct ledger_time *t = &n->clocks.time;
    size_t size = 0;
    ret[0] = '\0';
    for (size_t i = 0; i < t->verdict.count && size < NAMES_BYTES_MAX; i++) {
        const struct institution_clock *clock = &t->verdict.clocks[i];
        const struct bytes name = clocks_institution(n, clock->institution);
        if (ledger_time_is_ahead(t, clock) == ahead) {
            size +=
                (size_t)snprintf(ret + size, NAMES_BYTES_MAX - size, "%s%.*s",
                                 size == 0 ? "" : ", ", (int)name.size, (const char *)name.data);
        }
    }
}

static void raise_disputed(struct node *n, const char *ahead, const char *others)
{
    const struct ledger_time *t = &n->clocks.time;
    if (ahead[0] == '\0' || others[0] == '\0') {
        alarm_raise(n, ALARM_CLOCK_STEP_HELD, 0,
                    "nothing is recorded until a majority of institutions agrees on the time");
        return;
    }
    const uint64_t spread_ns =
        t->verdict.clocks[t->verdict.count - 1].clock_ns - t->verdict.clocks[0].clock_ns;
    alarm_raise(n, ALARM_CLOCK_STEP_HELD, 0,
                "nothing is recorded until the time is agreed: the clocks of %s are up to %llu s "
                "later, contradicted by %s",
                ahead, (unsigned long long)(spread_ns / NS_PER_S), others);
}

static void watch_held_step(struct node *n)
{
    const struct time_verdict *v = &n->clocks.time.verdict;
    char proposing[NAMES_BYTES_MAX];
    char opposing[NAMES_BYTES_MAX];
    list_institutions(n, true, proposing);
    list_institutions(n, false, opposing);
    const bool held = v->held_ns != 0 && opposing[0] != '\0';
    n->clocks.held_seconds = held ? n->clocks.held_seconds + 1 : 0;
    if (v->refuses) {
        raise_disputed(n, proposing, opposing);
    } else if (n->clocks.held_seconds >= WRONG_SECONDS) {
        alarm_raise(n, ALARM_CLOCK_STEP_HELD, 0,
                    "ledger time does not step forward by %llu s: the clocks of %s ask for it, "
                    "contradicted by %s",
                    (unsigned long long)(v->held_ns / NS_PER_S), proposing, opposing);
    } else {
        alarm_clear(n, ALARM_CLOCK_STEP_HELD, 0);
    }
}

void clock_skew_second(struct node *n)
{
    struct ledger_time *t = &n->clocks.time;
    for (size_t i = 0; i < t->source_count; i++) {
        struct time_source *s = &t->sources[i];
        uint64_t clock_ns = 0;
        const enum clock_verdict verdict = ledger_time_clock_of(t, i, &clock_ns)
                                               ? clock_skew_classify(&t->verdict, clock_ns)
                                               : CLOCK_IN_SYNC;
        s->wrong_seconds = verdict == CLOCK_IN_SYNC ? 0 : s->wrong_seconds + 1;
        if (s->wrong_seconds >= WRONG_SECONDS) {
            raise_wrong(n, s->member.id, verdict, distance(clock_ns, t->verdict.median_ns));
        }
    }
    watch_held_step(n);
}
