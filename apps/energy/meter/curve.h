/* A meter's day as the community template records it: "energy/local" in Wh for each quarter-hour
 * from midnight, separated by commas, and empty where there is no reading. */
#ifndef APPS_ENERGY_METER_CURVE_H
#define APPS_ENERGY_METER_CURVE_H

#include "base/buf.h"

enum {
    CURVE_SLOTS_MAX = 104, /* a change of the clocks adds up to two hours */
    CURVE_NONE = -1,
};
#define CURVE_MWH_MAX INT64_C(1000000000000000) /* sums over a day or all meters fit */

struct curve_slot {
    int64_t energy, local; /* in mWh, or CURVE_NONE */
};

/* The contract does not check the text, so anything unreadable counts as missing. */
void curve_parse(const char *text, struct curve_slot ret[CURVE_SLOTS_MAX]);

/* A slot with energy must have its local share. */
void curve_print(const struct curve_slot slots[CURVE_SLOTS_MAX], struct buf *out);

#endif
