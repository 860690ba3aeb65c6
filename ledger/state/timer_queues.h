/* From level 3 on each contract has its own queue of timers, an index beside the ledger-wide order
 * of ledger/state/timers.h, so that a backlog (ledger/state/timer_backlog.h) delays few others:
 *
 *   'c' | contract | 00 | key of a waiting timer     u8 version
 *   'h' | contract                                   key of its first waiting timer
 *
 * Internal to ledger/. Use this module only on the event loop. */
#ifndef LEDGER_STATE_TIMER_QUEUES_H
#define LEDGER_STATE_TIMER_QUEUES_H

#include "ledger/state/timers.h"

#define TIMER_QUEUE_ENTRY "c"
#define TIMER_QUEUE_HEAD "h"

/* Whether the last finished block has left queues. */
bool timer_queues_exist(const struct ledger *l);

/* Adds or removes a waiting timer, in its contract's queue too if the state has queues. */
void timer_enqueue(struct ledger *l, const struct timer *timer);
void timer_dequeue(struct ledger *l, const struct timer *timer);

/* Indexes the timers of earlier levels, in the first block of level 3. */
void timer_queues_build(struct ledger *l);

/* Gets the key of a contract's first waiting timer. Returns false if none is waiting. */
bool timer_queue_first(struct ledger *l, struct bytes contract, uint8_t ret[TIMER_KEY_SIZE]);

/* Up to `most` keys of a contract's timers in firing order, from a key on. Returns their number. */
size_t timer_queue_keys(struct ledger *l, struct bytes contract, const uint8_t from[TIMER_KEY_SIZE],
                        uint8_t (*ret)[TIMER_KEY_SIZE], size_t most);

#endif
