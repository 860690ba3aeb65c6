/* The meters that a contract knows, as its own tables say, with the days on which they count. */
#ifndef APPS_ENERGY_IMPORT_ROSTER_H
#define APPS_ENERGY_IMPORT_ROSTER_H

#include "apps/energy/import/intake.h"
#include "cli/common/session.h"

struct roster {
    const char **list; /* ascending, each once */
    size_t count;
    int32_t first_day;
    size_t day_count;
    bool *counts; /* of each day, of each meter; NULL: all count always. Owned by who sets it */
};

#define ROSTER_NONE SIZE_MAX

/* Reads the rows that the inlet's rosters name; none for an empty place. Texts lie in the arena.
 * DENIED, TIMEOUT, INVALID with the reason in the session. */
err roster_read(struct session *s, const char *contract, const struct intake_inlet *from,
                struct arena *a, struct roster *ret) ERR_MUST_USE;

/* The number of the meter of that name, or ROSTER_NONE. */
size_t roster_find(const struct roster *r, const char *party);

/* Whether the contract counts it on a day; true for ROSTER_NONE, and where nobody has asked. */
bool roster_counts(const struct roster *r, size_t meter, int32_t day);

#endif
