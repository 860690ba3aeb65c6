/* The shares that a contract will give in a quarter-hour, to compare the grid operator's with them
 * before anything is sent. Floating point is enough: they are only shown, never billed.
 *
 * This follows community_keys.rules. A contract without keys has the default one. */
#ifndef APPS_ENERGY_IMPORT_EXPECTED_SHARES_H
#define APPS_ENERGY_IMPORT_EXPECTED_SHARES_H

#include "apps/energy/import/slots.h"
#include "base/map.h"

/* All zero is the default key, which shares by consumption. */
struct expected_key {
    int64_t rounds, ranks;
    bool is_hidden; /* the profile may not read its parts, so no shares follow from it */
    /* Private. */
    int32_t since;
    struct map parts; /* by meter; the values are owned */
};

/* Makes *key that of a day. DENIED, TIMEOUT, INVALID. */
err expected_key_read(const struct law *law, int32_t day, struct expected_key *key) ERR_MUST_USE;

bool expected_key_is_default(const struct expected_key *key);

/* Sets ret[i] to the mWh that values[i] gets from the community, or supplies to it. */
void expected_shares(const struct expected_key *key, const struct slot_value *values, size_t count,
                     double *ret);

/* Leaves the default key. */
void expected_key_done(struct expected_key *key);

#endif
