/* On which days a contract counts a meter. The answer is computed from the contract's own
 * conditions, so it does not matter how a text keeps who has come and who has left.
 *
 * Such a condition is a part of a `require` that every reading of an inlet must pass, and that
 * depends on the meter, the slot's day and the state, and on nothing else. */
#ifndef APPS_ENERGY_IMPORT_INTAKE_DAYS_H
#define APPS_ENERGY_IMPORT_INTAKE_DAYS_H

#include "apps/energy/import/intake.h"

struct intake_days;

/* In the arena; the program outlives it. Returns NULL if the text has no such condition. */
struct intake_days *intake_days_find(const struct rules_program *program, const struct intake *in,
                                     size_t inlet, struct arena *a);

struct intake_day {
    int32_t day;
    int64_t start_s; /* any instant of it */
    const struct rules_store *store;
};

/* Sets ret[i] to whether meters[i] counts. Where a condition faults it counts, and the ledger has
 * the last word. The arena needs RULES_APPLY_ARENA_MAX and is reset. */
void intake_days_ask(const struct intake_days *d, const struct intake_day *day,
                     const struct bytes *meters, size_t count, struct arena *a, bool *ret);

#endif
