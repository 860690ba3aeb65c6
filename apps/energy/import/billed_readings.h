/* Finds the readings of an import that would change a billed month. A superseded meter file looks
 * like a correction, so only the office can tell whether such a change is meant. */
#ifndef APPS_ENERGY_IMPORT_BILLED_READINGS_H
#define APPS_ENERGY_IMPORT_BILLED_READINGS_H

#include "apps/energy/import/plan.h"
#include "apps/formats/text/name_list.h"
#include "base/map.h"

/* Starts all zero. */
struct billed_readings {
    struct plan *plan;
    struct map billed; /* the first days of the billed months */
    struct map named;  /* the months and meters that are in the two lists */
    struct name_list months, meters;
};

/* Reads which months of the plan's contract are billed. DENIED, TIMEOUT. */
err billed_readings_open(struct plan *plan, struct billed_readings *ret) ERR_MUST_USE;

/* Whether that day's month is billed. */
bool billed_readings_covers(const struct billed_readings *b, int32_t day);

/* On a billed day, the files give this meter another energy or share than the ledger has. */
void billed_readings_add_meter(struct billed_readings *b, const char *meter);

/* Such a change of that day would be sent. Those that the contract rejects do not count. */
void billed_readings_add_day(struct billed_readings *b, int32_t day);

/* Adds a fault to the plan if a billed month would change without a reason, which may be NULL. */
void billed_readings_check(struct billed_readings *b, const char *reason);

void billed_readings_done(struct billed_readings *b);

#endif
