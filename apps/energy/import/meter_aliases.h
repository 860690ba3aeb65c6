/* The serial names that a community's ledger has for meters, such as CONTRACT.m17.000002.
 *
 * A member list gives each meter a name with a hash of its number (meter_names.h), which would
 * confirm a guessed number. So a new meter is admitted under a serial name, and the table
 * `listed_as` has the list's name for its owner, the organiser and the grid operator. Meters that
 * were admitted under the list's name keep it. */
#ifndef APPS_ENERGY_IMPORT_METER_ALIASES_H
#define APPS_ENERGY_IMPORT_METER_ALIASES_H

#include "apps/energy/meter/points.h"
#include "base/map.h"
#include "clients/core/contract_fetch.h"

/* An all-zero struct has none. */
struct meter_aliases {
    struct map by_listed, by_recorded;
    struct arena arena;
};

/* Reads those that the profile may read, of one owner or, with NULL, of all. The caller frees *ret
 * either way. INVALID, TIMEOUT. */
err meter_aliases_read(const struct law *law, const char *owner,
                       struct meter_aliases *ret) ERR_MUST_USE;

/* After meter_aliases_read. Copies both names. */
void meter_aliases_add(struct meter_aliases *a, const char *listed, const char *recorded);

/* Each returns the name itself if the meter has no other. */
const char *meter_aliases_recorded(const struct meter_aliases *a, const char *listed);
const char *meter_aliases_listed(const struct meter_aliases *a, const char *recorded);

/* Gives the meters of a list their recorded names. */
void meter_aliases_apply(const struct meter_aliases *a, struct points_list *list);

/* The same with those of meter_aliases_read. */
err meter_aliases_rename(const struct law *law, const char *owner,
                         struct points_list *list) ERR_MUST_USE;

void meter_aliases_done(struct meter_aliases *a);

#endif
