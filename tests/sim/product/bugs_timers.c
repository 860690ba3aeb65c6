/* The planted bugs that the invariants of swarm.h and swarm_book.h must find. */
#include "ledger/state/brakes.h"
#include "ledger/state/state.h"
#include "server/disk.h"
#include "server/parts.h"
#include "tests/sim/product/bugs.h"

WRAP(void, timer_backlog_load, struct ledger *l, uint64_t now_ns, struct timer_backlog *ret);
WRAP(bool, timer_blocks_contracts_turn, struct node *n);
WRAP(bool, ledger_timer_backlog_if_resumed, struct ledger *l, uint64_t now_ns,
     struct timer_backlog *ret);

bool __wrap_timer_blocks_contracts_turn(struct node *n)
{
    return !bugs_is(BUG_SWEEP_STARVES) && __real_timer_blocks_contracts_turn(n);
}

bool __wrap_ledger_timer_backlog_if_resumed(struct ledger *l, uint64_t now_ns,
                                            struct timer_backlog *ret)
{
    return !bugs_is(BUG_RESUME_UNFORESEEN) &&
           __real_ledger_timer_backlog_if_resumed(l, now_ns, ret);
}

bool bugs_timers_due(struct node *n)
{
    struct refusal no;
    return bugs_is(BUG_TIMERS_FILL_DISK) && n->chain.count == 0 && !disk_refuses(n, true, &no) &&
           ledger_timer_next_ns(n->ledger) <= ledger_head(n->ledger).time_ns;
}

void __wrap_timer_backlog_load(struct ledger *l, uint64_t now_ns, struct timer_backlog *ret)
{
    const size_t decisions = l->brakes.count;
    struct bytes first;
    if (bugs_is(BUG_PAUSED_TIMERS_FIRE) && ledger_paused_contracts(l, &first) > 0) {
        l->brakes.count = 0;
    }
    __real_timer_backlog_load(l, now_ns, ret);
    l->brakes.count = decisions;
}
