/* Which timers a block fires: RULES_TIMERS_MAX in the order of the ledger, and from level 3 on as
 * many again that overtake a backlog (ledger/state/timer_queues.h). */
#include "ledger/apply/apply.h"

#include "ledger/state/state.h"

void apply_timers_begin(struct ledger *l)
{
    l->apply.timers_fired = 0;
    l->apply.timers_due = false;
    timer_backlog_done(&l->apply.backlog);
}

static bool first_due(struct ledger *l, struct timer *ret)
{
    uint64_t at_ns = 0;
    return timers_first(&l->timers, &l->apply.envelope_arena, ret) &&
           rules_time_to_ns(ret->at, &at_ns) && at_ns <= l->apply.head.time_ns;
}

static bool overtaking(struct ledger *l, struct timer *ret)
{
    struct apply *ap = &l->apply;
    if (ap->timers_fired == RULES_TIMERS_MAX) {
        ap->timers_due = first_due(l, ret);
        if (!ap->timers_due || !ap->timer_queues) {
            return false;
        }
        timer_backlog_load(l, ap->head.time_ns, &ap->backlog);
    }
    timer_backlog_update(l, &ap->backlog);
    return ap->timers_fired < 2 * RULES_TIMERS_MAX &&
           timer_backlog_next(l, &ap->backlog, &ap->envelope_arena, ret);
}

bool apply_timer_due(struct ledger *l, struct timer *ret)
{
    struct apply *ap = &l->apply;
    arena_reset(&ap->envelope_arena);
    const bool due = ap->timers_fired < RULES_TIMERS_MAX ? first_due(l, ret) : overtaking(l, ret);
    ap->timers_fired += due;
    return due;
}

bool apply_timers_delay(const struct ledger *l, struct bytes contract)
{
    const struct apply *ap = &l->apply;
    return ap->timers_due && (!ap->timer_queues || timer_backlog_delays(l, &ap->backlog, contract));
}
