/* Local time and the nights in which clocks change. Zones are those of the European rule (one
 * change on the last Sundays of March and October, 01:00 UTC), fixed offsets and UTC. */
#ifndef FORMATS_METER_ZONE_H
#define FORMATS_METER_ZONE_H

#include "rules/model/civil.h"

/* "Europe/Vienna", "Atlantic/Canary", "UTC", "+01:00"; false: not known. */
bool zone_find(const char *name, struct civil_zone *ret);

enum zone_times { ZONE_ONCE, ZONE_TWICE, ZONE_NEVER };

/* The instant of a local time (seconds since 1970 as that clock shows them). TWICE: the first one,
 * in summer time; the second is an hour later. NEVER: the clock leapt over it; the instant is what
 * the clock would have shown without the leap. */
enum zone_times zone_instant(struct civil_zone zone, int64_t local_s, int64_t *ret_utc_s);

/* What the clock of the zone shows at an instant. */
int64_t zone_local(struct civil_zone zone, int64_t utc_s);

#endif
