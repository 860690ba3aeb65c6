/* The contracts that have due timers at one time, and which timer may fire next (level 3 on).
 *
 * Two contracts are *linked* if any version of one `uses` a table of the other. No timer overtakes
 * an earlier one of a linked contract, and an event is evaluated only after the due timers of its
 * own and its linked contracts. A stopped contract (ledger/state/brakes.h) is in no backlog, so it
 * delays nobody. Use this module only on the event loop. */
#ifndef LEDGER_STATE_TIMER_BACKLOG_H
#define LEDGER_STATE_TIMER_BACKLOG_H

#include "ledger/state/timers.h"

/* All zero is empty. */
struct timer_backlog {
    struct due_queue *queues; /* owned; by contract */
    size_t count;
    uint64_t now_ns;
    bool unindexed;          /* timers are due and the state has no queues: all contracts wait */
    struct due_queue *fired; /* whose first timer was handed out last, or NULL */
    size_t turn;             /* of timer_backlog_next_in_turn */
};

/* ---- for the leader ---- */

/* Whether timers fire in blocks of their own, and not before every block (level 5). */
bool ledger_timer_blocks(const struct ledger *l);

/* When the earliest timer of the contract `ledger` is due, or UINT64_MAX. */
uint64_t ledger_governance_timer_ns(const struct ledger *l);

/* The same without the next slice of a pruning, which decides nothing and can wait. */
uint64_t ledger_decision_timer_ns(struct ledger *l);

/* Loads the backlog. Without timer blocks, no block may be in progress. */
void ledger_timer_backlog(struct ledger *l, uint64_t now_ns, struct timer_backlog *ret);

/* The same as if no contract were stopped, since a block under way may resume one. Returns false
 * and loads nothing if no stopped contract has due timers. */
bool ledger_timer_backlog_if_resumed(struct ledger *l, uint64_t now_ns, struct timer_backlog *ret);

/* Whether a request has to wait for due timers: they could have one of its events rejected or, with
 * timer blocks, are more than the few that it may fire itself. */
bool timer_backlog_delays_request(struct ledger *l, const struct timer_backlog *b,
                                  struct bytes envelope);

void timer_backlog_done(struct timer_backlog *b);

/* ---- internal to ledger/ ---- */

void timer_backlog_load(struct ledger *l, uint64_t now_ns, struct timer_backlog *ret);

/* When the earliest timer is due that no brake holds, or UINT64_MAX. */
uint64_t timer_backlog_earliest_ns(struct ledger *l);

/* Updates the backlog after the timer that was returned last has fired. */
void timer_backlog_update(struct ledger *l, struct timer_backlog *b);

/* The next three functions return a timer in the arena, or false if there is none. */

/* Levels 3 and 4: a timer that may overtake the oldest of the ledger. Other contracts take
 * turns. */
bool timer_backlog_next_overtaking(struct ledger *l, struct timer_backlog *b, struct arena *a,
                                   struct timer *ret);

/* For a timer block. If governance had due timers, only those; else the contracts take turns. */
bool timer_backlog_next_in_turn(struct ledger *l, struct timer_backlog *b, struct arena *a,
                                struct timer *ret);

/* A timer that has to fire before an event of that contract. */
bool timer_backlog_next_before(struct ledger *l, struct timer_backlog *b, struct bytes contract,
                               struct arena *a, struct timer *ret);

/* Whether that contract, or one linked to it, has due timers. */
bool timer_backlog_delays(const struct ledger *l, const struct timer_backlog *b,
                          struct bytes contract);

#endif
