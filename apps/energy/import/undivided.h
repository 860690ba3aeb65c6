/* Up to release 0.5, a half-hour or hour was recorded whole in its first quarter-hour. Importing it
 * again lowers that reading and adds the others. If the contract refuses the correction, the others
 * alone would count the energy twice, so they are not sent either. */
#ifndef APPS_ENERGY_IMPORT_UNDIVIDED_H
#define APPS_ENERGY_IMPORT_UNDIVIDED_H

#include "apps/energy/import/import.h"

/* In the first pass: sets the unit's `series` and `may_cover`. */
void undivided_note(const struct import *im, const struct slot_event *e,
                    const struct import_compared *c, struct unit *unit);

/* Once every unit has its state: keeps back the new ones that a kept one may cover. */
void undivided_keep_rest(struct import *im);

#endif
