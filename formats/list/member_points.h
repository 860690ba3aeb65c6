/* The meter mapping of a member list (members.h). */
#ifndef FORMATS_LIST_MEMBER_POINTS_H
#define FORMATS_LIST_MEMBER_POINTS_H

#include "formats/meter/findings.h"
#include "formats/meter/points.h"

/* Reads the meters of a member list. False, without findings, if the file is not one.
 * per_meter: each gets its own name, not its owner's. The caller frees *ret either way. */
bool member_points_read(const char *path, const char *contract, bool per_meter,
                        struct points_list *ret, struct findings *f);

#endif
