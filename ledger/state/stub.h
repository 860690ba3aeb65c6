/* A stub replaces an erased request in a stored block. It has all that a replay needs, and nothing
 * of the request's arguments, salt or signatures.
 *
 *   32 request hash | u32 size of the envelope | u32 reason | sized on_behalf | 16 request id
 *   and, unless the reason says that this was a void copy:
 *   u8 count, count x 32 key id | 32 salt of its timers, or zeros | i64 steps, effects, bytes
 *   | u32 count, count x { 32 seal, sized stored record }
 *
 * Outside ledger/, only stub_decode is used. */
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
    enum reason reason; /* REASON_NONE if the request was recorded */
    /* The remains of the request: on_behalf, request id, signing keys and number of events. */
    struct envelope envelope;
    uint8_t timer_salt[32];
    struct ledger_cost cost;
    struct stub_record *records; /* one for each event */
};

void stub_encode(const struct stub *stub, struct buf *ret);

/* Decodes a stub into the arena, with views into `wire`. Returns NULL if it is malformed or the
 * arena is full. */
const struct stub *stub_decode(struct bytes wire, struct arena *a);

/* Returns the contract version that evaluated a record, or NULL if none did. */
const struct rules_program *stub_program(const struct ledger *l, const struct record *record);

/* Reconstructs the result of a record's event, without its trace, on the given store, which may be
 * NULL. The arena must allow RULES_APPLY_ARENA_MAX. Returns false, and a result without effects, if
 * the recorded effects do not fit the contract. */
bool stub_adopt(const struct ledger *l, const struct ledger_record *record,
                const struct rules_store *store, struct arena *a, struct rules_out *ret);

#endif
