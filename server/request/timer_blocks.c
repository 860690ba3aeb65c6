#include "server/request/timer_blocks.h"

#include "ledger/state/timer_backlog.h"
#include "server/clock/clocks.h"
#include "server/disk.h"
#include "server/parts.h"

enum { YIELD_FACTOR = 4 }; /* times as long as the last block took */
#define YIELD_MAX_NS (UINT64_C(100) * NS_PER_MS)
#define YIELD_AFTER_REQUEST_NS (UINT64_C(500) * NS_PER_MS)

static void on_wake(struct loop_timer *timer)
{
    struct node *n = timer->ctx;
    loop_post(n->loop, &n->pump_task);
}

void timer_blocks_init(struct node *n)
{
    loop_timer_init(&n->timer_blocks.wake, on_wake, n);
}

/* Up to level 4, every block fires timers. */
static bool one_is_under_way(const struct node *n)
{
    const struct timer_blocks *t = &n->timer_blocks;
    return n->chain.count > 0 &&
           (!ledger_timer_blocks(n->ledger) ||
            (t->term == n->term && t->index > ledger_applied_index(n->ledger)));
}

static void note_applied(struct node *n)
{
    struct timer_blocks *t = &n->timer_blocks;
    if (t->proposed_ns != 0) {
        const uint64_t now_ns = loop_now_ns(n->loop);
        const uint64_t pause_ns = YIELD_FACTOR * (now_ns - t->proposed_ns);
        t->resume_ns = now_ns + (pause_ns < YIELD_MAX_NS ? pause_ns : YIELD_MAX_NS);
        t->proposed_ns = 0;
    }
}

static uint64_t next_due_ns(struct node *n)
{
    struct refusal no;
    if (!disk_refuses(n, false, &no)) {
        return ledger_timer_next_ns(n->ledger);
    }
    return disk_refuses(n, true, &no) ? UINT64_MAX : ledger_decision_timer_ns(n->ledger);
}

bool timer_blocks_due(struct node *n)
{
    if (one_is_under_way(n)) {
        return false;
    }
    note_applied(n);
    const uint64_t due_ns = next_due_ns(n);
    if (due_ns == UINT64_MAX) {
        return false;
    }
    /* By the time that the block will have, or it would come too early, again and again. */
    const uint64_t now_ns = clocks_leader(n);
    if (due_ns <= now_ns || due_ns <= ledger_head(n->ledger).time_ns) {
        return true;
    }
    if (ledger_timer_blocks(n->ledger) && due_ns - now_ns < NS_PER_S) {
        loop_timer_start(n->loop, &n->timer_blocks.wake, due_ns - now_ns, 0);
    }
    return false;
}

bool timer_blocks_contracts_turn(struct node *n)
{
    const struct timer_blocks *t = &n->timer_blocks;
    struct refusal no;
    return t->contracts_turn && t->term == n->term && !disk_refuses(n, false, &no);
}

/* Whether a timer block at that time is for governance, and leaves others' due timers waiting. */
static bool passes_over_contracts(struct node *n, uint64_t stamp_ns)
{
    if (!ledger_timer_blocks(n->ledger) || ledger_governance_timer_ns(n->ledger) > stamp_ns) {
        return false;
    }
    struct timer_backlog backlog;
    ledger_timer_backlog(n->ledger, stamp_ns, &backlog);
    const bool others_are_due = backlog.count > 1;
    timer_backlog_done(&backlog);
    return others_are_due;
}

bool timer_blocks_yield(struct node *n)
{
    struct timer_blocks *t = &n->timer_blocks;
    const uint64_t now_ns = loop_now_ns(n->loop);
    if (t->request_ns == 0 || now_ns - t->request_ns > YIELD_AFTER_REQUEST_NS ||
        now_ns >= t->resume_ns) {
        return false;
    }
    loop_timer_start(n->loop, &t->wake, t->resume_ns - now_ns, 0);
    return true;
}

void timer_blocks_proposed(struct node *n, uint32_t requests)
{
    struct timer_blocks *t = &n->timer_blocks;
    const uint64_t now_ns = loop_now_ns(n->loop);
    t->contracts_turn = requests == 0 && !timer_blocks_contracts_turn(n) &&
                        passes_over_contracts(n, n->tail.block.time_ns);
    if (requests > 0) {
        t->request_ns = now_ns;
    }
    if (requests == 0 || !ledger_timer_blocks(n->ledger)) {
        t->proposed_ns = now_ns;
        t->term = n->tail.term;
        t->index = n->tail.index;
    }
}
