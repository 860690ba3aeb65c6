/* The request that a record goes back to. */
#ifndef LEDGER_ORIGIN_H
#define LEDGER_ORIGIN_H

#include "ledger/ledger.h"
#include "proto/envelope.h"

struct origin {
    const struct envelope *envelope;
    const struct stub *stub; /* NULL, or it was erased: the envelope is what is left */
};

/* The request of an event's or a governance action's record, out of its block; in the arena.
 * CORRUPT: the block does not hold it; LIMIT, IO. */
err origin_find(const struct ledger *l, const struct record *record, struct arena *a,
                const struct origin **ret, struct errtext *reterr) ERR_MUST_USE;

/* origin_find for records in ascending order, which reads each block once. Start with all zero. */
struct origin_cursor {
    struct arena arena;
    struct ledger_revelation block;
};

/* *ret is valid until the next call, and NULL for a timer. Fails as origin_find does. */
err origin_cursor_find(struct origin_cursor *c, const struct ledger *l, const struct record *record,
                       const struct origin **ret, struct errtext *reterr) ERR_MUST_USE;

/* Frees the block and keeps the place in it. Call it before the ledger applies another block, which
 * may erase a request. */
void origin_cursor_release(struct origin_cursor *c);

/* The salt of a timer's record, which comes from the request that led to it,
 * over any number of timers. As above; LIMIT also for over TIMER_CHAIN_MAX timers in a row. */
err origin_salt(const struct ledger *l, const struct record *record, struct arena *a,
                uint8_t ret[32], struct errtext *reterr) ERR_MUST_USE;

#endif
