/* Finds the columns of an hours file by their headings, in four languages. */
#ifndef APPS_CARE_HOURS_HEADINGS_H
#define APPS_CARE_HOURS_HEADINGS_H

#include <jansson.h>

#include "apps/formats/list/further_columns.h"

/* The duration is last, since other headings contain its words: "Rate per hour". */
enum hours_column {
    HOURS_CLIENT,
    HOURS_AGREEMENT,
    HOURS_CAREGIVER,
    HOURS_CLIENT_NAME,
    HOURS_CAREGIVER_NAME,
    HOURS_BUDGET,
    HOURS_DAY,
    HOURS_RECEIVED,
    HOURS_HANDED_OVER,
    HOURS_END_DAY,
    HOURS_START,
    HOURS_END,
    HOURS_BREAK,
    HOURS_CARE,
    HOURS_RATE,
    HOURS_AMOUNT,
    HOURS_MINUTES, /* that are added to whole hours in HOURS_DURATION */
    HOURS_DURATION,
    HOURS_COLUMNS,
};

struct hours_columns {
    uint32_t at[HOURS_COLUMNS];    /* or NO_COLUMN */
    bool is_chosen[HOURS_COLUMNS]; /* by --column, even as none */
    uint32_t duplicate;            /* a column that means the same as another, or NO_COLUMN */
    bool has_two_durations;
};

/* Takes the list's header. `chosen` has the values of --column and ends with NULL. False after an
 * error. */
bool hours_headings_find(struct list *l, const char *const *chosen,
                         const struct further_answers *further, struct hours_columns *ret);

/* After hours_headings_find, even a failed one. NULL for an empty file; see apps/care/mapping.h. */
json_t *hours_headings_mapping(const struct list *l, const char *const *chosen);

/* "ct" of "Rate (ct)"; empty if the heading is only a name. */
struct bytes hours_heading_unit(struct bytes heading, enum hours_column column);

/* Whether "Heure" may as well head a time of day. */
bool hours_heading_may_be_clock(struct bytes heading);

#endif
