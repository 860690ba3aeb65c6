/* Units of time as headings, titles and names of arguments spell them, in four languages. */
#ifndef APPS_FORMATS_LIST_TIME_UNIT_H
#define APPS_FORMATS_LIST_TIME_UNIT_H

#include "base/bytes.h"

enum time_unit {
    TIME_UNSTATED,
    TIME_SECONDS,
    TIME_MINUTES,
    TIME_HOURS,
    TIME_DAYS,
    TIME_WEEKS,
    TIME_MONTHS,
    TIME_YEARS,
    TIME_UNCLEAR, /* several units, or a word that is none */
};

/* What 1.30 hours are. */
enum hour_fraction {
    FRACTION_UNSTATED,
    FRACTION_DECIMAL, /* 78 minutes */
    FRACTION_MINUTES, /* 90 minutes */
};

struct stated_time {
    enum time_unit unit;
    enum hour_fraction fraction;
};

/* Months and years have no fixed length, so a unit has either seconds or months. */
struct time_length {
    const char *name;
    int64_t seconds, months;
};

/* The unit must be stated and clear. */
struct time_length time_unit_length(enum time_unit unit);

/* The unit in an argument's name. Only plurals count: `year` is a date, and `years` a duration. */
enum time_unit time_unit_of_name(struct bytes name);

/* Reads "Uren", "Dauer (Min.)", "hours per day", "h.mm" or "decimal hours". */
struct stated_time time_stated_in(struct bytes heading);

/* Adds a second statement about the same numbers. A contradiction makes the unit UNCLEAR. */
void time_stated_merge(struct stated_time *t, struct stated_time other);

/* "Times in hours" states a unit, but "Hours of March" only names the list. */
struct stated_time time_stated_in_title(struct bytes title);

/* For a text that must be a unit if it is anything: other words make it UNCLEAR. */
struct stated_time time_stated_alone(struct bytes text);

#endif
