/* Which timers a block fires.
 *
 * Up to level 4, every block begins with RULES_TIMERS_MAX in the order of the ledger, and from
 * level 3 on with as many again that overtake a backlog (ledger/state/timer_backlog.h).
 *
 * From level 5 on, a block without requests is a *timer block*: it fires timers until their cost
 * reaches a budget. Any other block fires, directly before each recorded request, only the timers
 * that this request has to follow. The state alone decides both, so a block needs no field for it,
 * and an erased request selects the same timers as its original. */
#include "ledger/apply/apply.h"

#include "base/cursor.h"
#include "ledger/state/state.h"
#include "ledger/state/stub.h"

/* In steps of the evaluator. These are part of the format. A timer block is to take about as long
 * as a block with one payment, which has to wait for it. */
enum {
    TIMER_BLOCK_COST = 200000,
    TIMER_COST = 4000, /* its record, and its place in the queue */
    EFFECT_COST = 1000,
};

static bool has_budget(const struct ledger *l)
{
    return level_at_least(l, l->apply.head.height, LEVEL_5);
}

void apply_timers_begin(struct ledger *l)
{
    struct apply *ap = &l->apply;
    ap->timers_fired = 0;
    ap->timers_cost = 0;
    ap->timers_due = false;
    timer_backlog_done(&ap->backlog);
    if (has_budget(l) && l->timer_next_ns <= ap->head.time_ns) {
        struct cursor hash = cursor_of(bytes_of(ap->head.block_hash, sizeof ap->head.block_hash));
        timer_backlog_load(l, ap->head.time_ns, &ap->backlog);
        /* One timer may use up the budget, so the first turn must not always be the same. */
        ap->backlog.turn = cursor_u16(&hash);
    }
}

/* ---- up to level 4 ---- */

static bool first_due(struct ledger *l, struct timer *ret)
{
    uint64_t at_ns = 0;
    return timers_first(&l->timers, &l->apply.timer_arena, ret) &&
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
           timer_backlog_next_overtaking(l, &ap->backlog, &ap->timer_arena, ret);
}

/* ---- from level 5 on ---- */

static bool within_budget(struct ledger *l, struct timer *ret)
{
    struct apply *ap = &l->apply;
    timer_backlog_update(l, &ap->backlog);
    return ap->block != NULL && ap->block->envelope_count == 0 &&
           ap->timers_fired < RULES_TIMERS_MAX && ap->timers_cost < TIMER_BLOCK_COST &&
           timer_backlog_next_in_turn(l, &ap->backlog, &ap->timer_arena, ret);
}

void apply_timers_spend(struct ledger *l, const struct rules_out *out)
{
    const size_t effects =
        out->posting_count + out->row_count + out->schedule_count + out->emit_count;
    l->apply.timers_cost += TIMER_COST + out->spent + (EFFECT_COST * (int64_t)effects);
}

bool apply_timer_before(struct ledger *l, struct bytes contract, struct timer *ret)
{
    struct apply *ap = &l->apply;
    if (!has_budget(l) || bytes_equal(contract, bytes_text(GOVERNANCE_CONTRACT))) {
        return false;
    }
    arena_reset(&ap->timer_arena);
    timer_backlog_update(l, &ap->backlog);
    const bool due = ap->timers_fired < RULES_TIMERS_MAX &&
                     timer_backlog_next_before(l, &ap->backlog, contract, &ap->timer_arena, ret);
    ap->timers_fired += due;
    return due;
}

bool apply_request_timer(struct ledger *l, struct timer *ret)
{
    struct apply *ap = &l->apply;
    const struct stub *stub = ap->request.stub;
    const struct body *body = &ap->request.envelope->body;
    for (; ap->backlog.count > 0 && ap->event < body->event_count; ap->event++) {
        const struct bytes contract = stub != NULL ? stub->records[ap->event].is.record.contract
                                                   : body->events[ap->event].contract;
        if (apply_timer_before(l, contract, ret)) {
            return true;
        }
    }
    return false;
}

/* ---- at every level ---- */

bool apply_timer_due(struct ledger *l, struct timer *ret)
{
    struct apply *ap = &l->apply;
    arena_reset(&ap->timer_arena);
    const bool due = has_budget(l)                         ? within_budget(l, ret)
                     : ap->timers_fired < RULES_TIMERS_MAX ? first_due(l, ret)
                                                           : overtaking(l, ret);
    ap->timers_fired += due;
    return due;
}

bool apply_timers_delay(const struct ledger *l, struct bytes contract)
{
    const struct apply *ap = &l->apply;
    if (!has_budget(l) && !ap->timers_due) {
        return false;
    }
    return !ap->timer_queues || timer_backlog_delays(l, &ap->backlog, contract);
}
