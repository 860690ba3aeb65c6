/* From level 3 on each contract has its own queue of timers, an index beside the ledger-wide order
 * of ledger/state/timers.h, so that a backlog delays only its contract and those linked to it:
 *
 *   'c' | contract | 00 | key of a waiting timer     u8 version
 *   'h' | contract                                   key of its first waiting timer
 *
 * Two contracts are linked if any version of one `uses` a table of the other. Loop only. */
#ifndef LEDGER_STATE_TIMER_QUEUES_H
#define LEDGER_STATE_TIMER_QUEUES_H

#include "ledger/state/timers.h"

/* The contracts that have due timers at one time. All zero is empty. */
struct timer_backlog {
    struct due_queue *queues; /* owned */
    size_t count;
    uint64_t now_ns;
    struct due_queue *fired; /* whose first timer was handed out last, or NULL */
};

/* Between blocks: loads the backlog. False if the state has no queues, so every request waits. */
bool ledger_timer_backlog(struct ledger *l, uint64_t now_ns, struct timer_backlog *ret);

/* Whether an event of this request could be rejected because timers are due first. */
bool timer_backlog_delays_request(const struct ledger *l, const struct timer_backlog *b,
                                  struct bytes envelope);

void timer_backlog_done(struct timer_backlog *b);

/* ---- internal to ledger/ ---- */

/* Adds or removes a waiting timer, in its contract's queue too if the state has queues. */
void timer_enqueue(struct ledger *l, const struct timer *timer);
void timer_dequeue(struct ledger *l, const struct timer *timer);

/* Indexes the timers of earlier levels, in the first block of level 3. */
void timer_queues_build(struct ledger *l);

void timer_backlog_load(struct ledger *l, uint64_t now_ns, struct timer_backlog *ret);

/* Takes note that the timer handed out last has fired. */
void timer_backlog_update(struct ledger *l, struct timer_backlog *b);

/* A timer that may overtake the oldest one of the ledger. The other contracts take turns, and none
 * overtakes a timer of a linked contract. False: there is none. */
bool timer_backlog_next(struct ledger *l, struct timer_backlog *b, struct arena *a,
                        struct timer *ret);

/* Whether that contract, or one linked to it, has due timers. */
bool timer_backlog_delays(const struct ledger *l, const struct timer_backlog *b,
                          struct bytes contract);

#endif
