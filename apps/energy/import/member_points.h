/* The meter mapping of a member list (members.h). */
#ifndef APPS_ENERGY_IMPORT_MEMBER_POINTS_H
#define APPS_ENERGY_IMPORT_MEMBER_POINTS_H

#include "apps/energy/meter/points.h"
#include "input/findings.h"

/* Reads the meters of a member list. False, without findings, if the file is not one.
 * per_meter: each gets its own name, not its owner's. The caller frees *ret either way. */
bool member_points_read(const char *path, const char *contract, bool per_meter,
                        struct points_list *ret, struct findings *f);

/* Whether such a row of a member list gives its meter that name. */
bool member_points_is_name(const char *name, const char *owner, bool produces, const char *number);

#endif
