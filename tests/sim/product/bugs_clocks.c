/* The planted bugs that the invariants of clock_faults.h must find. */
#include "server/clock/future_blocks.h"
#include "server/parts.h"
#include "tests/sim/product/bugs.h"

WRAP(void, ledger_time_advance, struct ledger_time *t, const struct time_reading *reading);
WRAP(uint32_t, future_blocks_storable, struct node *n, const struct consensus_offer *offer);
WRAP(void, peer_refuse_for_a_while, struct node *n, uint64_t id, const char *reason);

void __wrap_ledger_time_advance(struct ledger_time *t, const struct time_reading *reading)
{
    struct time_verdict *v = &t->verdict;
    for (size_t i = 0; i < t->source_count && bugs_is(BUG_OBJECTION_FORGOTTEN); i++) {
        t->sources[i].objects = false;
    }
    if (bugs_is(BUG_UNHEARD_IGNORED)) {
        t->unopposed = (struct time_spell){true, 0};
    }
    if (bugs_is(BUG_COLD_START)) {
        t->agreed = true;
    }
    if (bugs_is(BUG_SLOW_CLOCK) && t->verdict.count < (size_t)__builtin_popcount(t->counted)) {
        t->unbacked.active = false; /* only with a node down, so that no cold start finds it */
    }
    __real_ledger_time_advance(t, reading);
    if (bugs_is(BUG_OWN_CLOCK)) {
        v->stamp_ns = reading->clock_ns;
    } else if (bugs_is(BUG_MEDIAN_CLOCK)) {
        v->stamp_ns = v->justified_ns = v->median_ns;
    } else if (bugs_is(BUG_LOWEST_CLOCK) && v->count > 0) {
        v->stamp_ns = v->clocks[0].clock_ns;
    } else if (bugs_is(BUG_LEADS_ADD_UP) && reading->head_ns > v->justified_ns) {
        v->justified_ns = reading->head_ns;
    }
}

uint32_t __wrap_future_blocks_storable(struct node *n, const struct consensus_offer *offer)
{
    return bugs_is(BUG_FUTURE_STORED) ? offer->count : __real_future_blocks_storable(n, offer);
}

void __wrap_peer_refuse_for_a_while(struct node *n, uint64_t id, const char *reason)
{
    if (!bugs_is(BUG_LIAR_LEADS)) {
        __real_peer_refuse_for_a_while(n, id, reason);
    }
}
