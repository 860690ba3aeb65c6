/* A stub stands in a stored block where an erased request stood: all that is needed to compute the
 * ledger again, and nothing of its arguments, its salt or its signatures.
 *
 *   32 request hash | u32 size of the envelope | u32 reason | sized on_behalf | 16 request id
 *   and, unless the reason says that this was a void copy:
 *   u8 count, count x 32 key id | 32 salt of its timers, or zeros | i64 steps, effects, bytes
 *   | u32 count, count x { 32 seal, sized stored record }
 *
 * For this folder alone. */
#ifndef LEDGER_STATE_STUB_H
#define LEDGER_STATE_STUB_H

#include "ledger/ledger.h"
#include "proto/envelope.h"
#include "rules/rules.h"

struct stub_record {
    uint8_t seal[32];
    struct bytes stored;
    struct ledger_record is; /* the same, decoded */
};

struct stub {
    uint8_t hash[32];
    uint32_t size;
    enum reason reason; /* NONE: it was recorded */
    /* What is left of it: on_behalf, request id, the keys that signed, the number of events. */
    struct envelope envelope;
    uint8_t timer_salt[32];
    struct ledger_cost cost;
    struct stub_record *records; /* one an event */
};

void stub_encode(const struct stub *stub, struct buf *ret);

/* In the arena, with views into wire; NULL: it is none, or there is no room. */
const struct stub *stub_decode(struct bytes wire, struct arena *a);

/* The version that judged a record; NULL: none did. */
const struct rules_program *stub_judge(const struct ledger *l, const struct record *record);

/* What the event of a record gave, but for its trace, on that state (NULL: on none). The arena
 * allows RULES_APPLY_ARENA_MAX. False: its effects are none of its contract; then *ret has none. */
bool stub_adopt(const struct ledger *l, const struct ledger_record *record,
                const struct rules_store *store, struct arena *a, struct rules_out *ret);

#endif
