#include "server/service/row_index_builder.h"

#include "base/log.h"
#include "ledger/state/row_index.h"
#include "server/failure.h"
#include "server/parts.h"

#define YIELD_NS NS_PER_MS
#define YIELD_MAX_NS (20 * NS_PER_MS) /* so that a build also ends while pages keep coming */

static bool may_step(struct node *n)
{
    return n->ledger != NULL && row_index_is_building(n->ledger) && n->failure[0] == '\0' &&
           n->failing[0] == '\0' && party_index_has_space(n) && !checkpoint_pauses(n) &&
           !kv_busy(n->kv);
}

static void step(struct loop_timer *timer)
{
    struct node *n = timer->ctx;
    struct row_index_builder *b = &n->row_index_builder;
    struct errtext why;
    if (!may_step(n)) {
        return;
    }
    if (n->long_queries.pages.count > 0 && loop_now_ns(n->loop) - b->stepped_ns < YIELD_MAX_NS) {
        loop_timer_start(n->loop, timer, YIELD_NS, 0);
        return;
    }
    const uint64_t began_ns = clock_monotonic_ns(&n->clock);
    if (failed(row_index_build(n->ledger, &why))) {
        node_fail_as_leader(n, "the row index cannot be built: %s", why.text);
    } else if (row_index_is_building(n->ledger)) {
        const uint64_t took_ns = clock_monotonic_ns(&n->clock) - began_ns;
        b->stepped_ns = loop_now_ns(n->loop); /* timers count from there, too */
        loop_timer_start(n->loop, timer, took_ns + lane_pause_ns(n, took_ns), 0);
    } else {
        log_info("this node has built its row index");
    }
}

void row_index_builder_init(struct node *n)
{
    loop_timer_init(&n->row_index_builder.timer, step, n);
}

void row_index_builder_second(struct node *n)
{
    if (!loop_timer_armed(&n->row_index_builder.timer) && may_step(n)) {
        loop_timer_start(n->loop, &n->row_index_builder.timer, 0, 0);
    }
}
