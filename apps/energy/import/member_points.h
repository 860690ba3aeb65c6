/* The meter mapping of a member list (members.h). */
#ifndef APPS_ENERGY_IMPORT_MEMBER_POINTS_H
#define APPS_ENERGY_IMPORT_MEMBER_POINTS_H

#include "apps/energy/meter/points.h"
#include "base/arena.h"
#include "input/findings.h"

/* Reads the meters of a member list. False, without findings, if the file is not one.
 * per_meter: each gets its own name, not its owner's. The caller frees *ret either way. */
bool member_points_read(const char *path, const char *contract, bool per_meter,
                        struct points_list *ret, struct findings *f);

/* meter_names_recorded (apps/formats/list/meter_names.h) for a meter of the mapping. */
const char *member_points_recorded_name(const struct meter_known *meter,
                                        bool (*is_recorded)(const void *ctx, const char *name),
                                        const void *ctx, struct arena *a);

/* A cell of a member list as an id, in the arena, and the decimals that followed it. */
struct meter_known member_points_number(struct bytes cell, struct arena *a);

#endif
