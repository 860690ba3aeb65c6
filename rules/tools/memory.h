/* A state in memory for tests and streams: rows, balances and timers of one program, with the store
 * that reads them. The same effects that a ledger writes to disk are applied here. */
#ifndef RULES_MEMORY_H
#define RULES_MEMORY_H

#include "base/tree.h"
#include "rules/rules.h"

struct memory_timer {
    struct rules_time at;
    struct bytes event, args; /* owned by the arena */
    int32_t legal;
    uint8_t hash[RULES_HASH_SIZE];
    bool fired, postponed;
    uint64_t refused; /* 0, or what its host calls the refusal */
    uint32_t ordinal;
};

struct memory {
    struct arena arena;
    struct tree rows, accounts, timers;
    uint64_t waiting; /* timers that have not fired */
    uint32_t postponed; /* timers, ever */
    struct rules_store store;
};

void memory_init(struct memory *m);
void memory_done(struct memory *m);

void memory_put(struct memory *m, struct bytes key, struct bytes row);
void memory_remove(struct memory *m, struct bytes key);
/* Adds to a balance; false: it would leave 64 bits. */
bool memory_add(struct memory *m, struct bytes account, int64_t quanta);

/* Applies the effects of an accepted event; index is the log index for its timers. */
void memory_apply(struct memory *m, const struct rules_out *out, uint64_t index);

/* The first timer due at `now`, or NULL. It is marked as fired. */
struct memory_timer *memory_fire(struct memory *m, struct rules_time now);
bool memory_due(const struct memory *m, struct rules_time now);

/* A timer that was refused waits again; NULL: none was under that number. With an event: only that
 * one, scheduled as that ordinal. */
const struct memory_timer *memory_retry(struct memory *m, uint64_t refused, struct bytes event,
                                        uint32_t ordinal);

/* Cancels the waiting timers of an event, or all if it is empty. */
void memory_cancel(struct memory *m, struct bytes event);

/* Moves the timers that are due before one second to a later one, in their order. */
void memory_postpone(struct memory *m, int64_t before, int64_t to);

/* The state of a run (run.c), for what evaluates on it without applying. */
struct memory *run_state(struct rules_run *run);
const struct rules_program *run_program(const struct rules_run *run);

#endif
