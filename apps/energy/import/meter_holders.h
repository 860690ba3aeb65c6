/* A meter that the member list gives to several members in turn. Each gets a point of the plan, and
 * the contract's days decide whose a reading is. */
#ifndef APPS_ENERGY_IMPORT_METER_HOLDERS_H
#define APPS_ENERGY_IMPORT_METER_HOLDERS_H

#include "apps/energy/import/plan.h"

/* Appends the other holders of each point's meter: at most p->known_count. */
void meter_holders_add(struct plan *p);

/* Reports holders who take part on the same day. The rosters must have their days. */
void meter_holders_check(struct plan *p);

#endif
