/* The arguments of the community template's `metering_day`. They are encoded from the integers:
 * printing and parsing them as JSON would cost more than the ledger spends on them. */
#ifndef APPS_ENERGY_IMPORT_DAY_EVENT_H
#define APPS_ENERGY_IMPORT_DAY_EVENT_H

#include "apps/energy/import/recorded_days.h"

#define DAY_EVENT "metering_day"

enum { DAY_EVENT_PARTS_MAX = 4 }; /* a request holds no more arguments */

struct day_event {
    int32_t day;
    size_t slot_count;
    int64_t number;                             /* of the first part */
    const struct recorded_meter *const *meters; /* in the order in which they fill the parts */
    size_t meter_count;
};

/* Whether that version has the event, and requires no arguments but the template's. */
bool day_event_is_known(const struct rules_program *program);

/* Encodes as few parts as the size of an event's arguments allows, in the arena; all but the last
 * have `more`. Returns their number, or 0 if they would be too many. */
size_t day_event_encode(const struct rules_program *program, const struct day_event *event,
                        struct arena *arena, struct bytes ret[DAY_EVENT_PARTS_MAX]);

#endif
