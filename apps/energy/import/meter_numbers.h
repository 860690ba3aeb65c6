/* The real numbers of a community's meters, which the ledger does not hold. */
#ifndef APPS_ENERGY_IMPORT_METER_NUMBERS_H
#define APPS_ENERGY_IMPORT_METER_NUMBERS_H

#include <limits.h>

#include "apps/energy/meter/points.h"
#include "clients/core/contract_fetch.h"

/* Reads a member list or a meter mapping. Only errors go to the findings, since the import of the
 * list has shown its notices. Each entry has a `point`. The caller frees *ret either way. */
void meter_numbers_read(const char *path, const char *contract, struct points_list *ret,
                        struct findings *findings);

/* Finds the organiser's stored list. `directory` is the option, or NULL. Fails with INVALID if
 * there is none. Can also fail with TIMEOUT. */
err meter_numbers_find_stored(struct law *law, const char *directory,
                              char ret[PATH_MAX]) ERR_MUST_USE;

#endif
