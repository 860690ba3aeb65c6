/* Time zones as users type them: those of contracts, in upper or lower case. */
#ifndef APPS_ENERGY_METER_ZONE_H
#define APPS_ENERGY_METER_ZONE_H

#include "rules/model/civil.h"

/* "Europe/Vienna", "Atlantic/Canary", "UTC", "+01:00"; false: not known. */
bool zone_find(const char *name, struct civil_zone *ret);

#endif
