/* Members that the files lack. Every share depends on all members, so they stop an import, unless
 * the ledger has their readings: one meter's corrected file needs no others.
 *
 * plan_points lists all that the files lack, and the first pass notes what the ledger has. */
#ifndef APPS_ENERGY_IMPORT_MISSING_H
#define APPS_ENERGY_IMPORT_MISSING_H

#include "apps/energy/import/import.h"

/* Notes what the ledger has in an event's slot. */
void missing_note_event(struct plan *p, const struct slot_event *e,
                        const struct import_compared *c);

/* After the first pass: removes from the list the members that the ledger has. */
void missing_drop_recorded(struct plan *p);

#endif
