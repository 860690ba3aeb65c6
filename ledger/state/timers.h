/* Timers (rules 8.3). They are rows of their own family, so they share overlay and undo:
 *
 *   't' | i64 seconds, sign flipped | u32 nanos | u64 position | u32 ordinal   one that waits, in
 *                                                                              firing order
 *   'n' | contract                                                             how many wait
 *   'r' | contract | 00 | u64 position of its record                           one that was refused
 *   'm' | contract                                                             how many those are
 *
 *   scheduled --> waits --> fires --> accepted: gone
 *                   ^         '-----> rejected, or a fault: refused (at level 1: gone)
 *                   '-- timer_retry -----------------------'   '--> timer_abandon: gone
 *
 * A timer stands under one key at a time, so it is accepted at most once. */
#ifndef LEDGER_TIMERS_H
#define LEDGER_TIMERS_H

#include "ledger/state/timers_list.h"
#include "ledger/tables/rows.h"
#include "rules/rules.h"

#define TIMERS_REFUSED "r"
#define TIMERS_WAITING "t"

struct timer {
    struct rules_time at;
    uint64_t position; /* of the record that scheduled it */
    uint32_t ordinal;
    int32_t legal;
    bool postponed; /* by a pause: `at` is later than it was scheduled for */
    uint8_t hash[32], salt[32];
    struct bytes contract, event, args; /* views */
};

enum { TIMER_KEY_SIZE = 1 + 8 + 4 + 8 + 4 };

/* The key under which it waits, and whether the timer of such a key is due. */
void timer_key(const struct timer *timer, uint8_t ret[TIMER_KEY_SIZE]);
bool timer_key_due(struct bytes key, uint64_t now_ns);

/* When the timer of such a key is due; UINT64_MAX: never. */
uint64_t timer_key_ns(struct bytes key);

/* The timer that waits under a key, its texts copied into the arena. */
void timers_get(struct rows *timers, struct bytes key, struct arena *a, struct timer *ret);

/* How many wait for a contract, as stored. */
err timers_waiting_stored(struct kv *kv, struct bytes contract, uint64_t *ret,
                          struct errtext *reterr) ERR_MUST_USE;

/* How many wait for the contract with the most, as stored. For monitoring: ignores errors. */
uint64_t timers_most_waiting(struct kv *kv, char ret_contract[NAME_BYTES_MAX + 1]);

/* Adds a waiting timer. This and the next are for ledger/state/timer_queues.c. */
void timers_add(struct rows *timers, const struct timer *timer);

/* Takes away a timer that was got. */
void timers_remove(struct rows *timers, const struct timer *timer);

/* The earliest waiting timer, its texts copied into the arena; false if there is none. */
bool timers_first(struct rows *timers, struct arena *a, struct timer *ret);

/* Whether more than `count` of them are due at a time. Reads count + 1 rows at most. */
bool timers_due_above(struct rows *timers, uint64_t now_ns, uint32_t count);

/* How many wait for a contract. */
uint64_t timers_waiting(struct rows *timers, struct bytes contract);

/* Keeps a timer whose record at that position is a refusal. If its contract has `most`
 * of them, the oldest goes. */
void timers_refused_add(struct rows *timers, const struct timer *timer, uint64_t refusal,
                        uint64_t most);

/* The one that is kept under that position, its texts copied into the arena; false: none. */
bool timers_refused_find(struct rows *timers, struct bytes contract, uint64_t refusal,
                         struct arena *a, struct timer *ret);

/* Takes away one that was found. */
void timers_refused_remove(struct rows *timers, struct bytes contract, uint64_t refusal);

struct ledger_timers_refused timers_refused_count(struct rows *timers);

/* An entry that waits or was refused; views into the row. False: it is neither. */
struct timer_stored {
    struct timer timer;
    bool refused;
    uint64_t refusal;
};
bool timer_decode(struct bytes key, struct bytes row, struct timer_stored *ret);

#endif
