#include "apps/energy/readings_by_day.h"

static const char *const OLD_TABLES[] = {"interval", "reading", NULL};
static const char *const OLD_EVENTS[] = {"metering", "correct", NULL};
/* `recorded` holds no personal data, but a member reads only her rows of `day_curve`. */
static const char *const NEW_TABLES[] = {"recorded", "day_curve", NULL};

const struct replaced_form READINGS_BY_DAY = {
    .term = "readings_by",
    .new_value = "day",
    .old_value = "quarter_hour",
    .old_tables = OLD_TABLES,
    .old_events = OLD_EVENTS,
    .new_tables = NEW_TABLES,
    .new_event = "metering_day",
    .advice = "read the table 'day_curve' or the action 'metering_day'",
};
