/* Finds each visit's agreement, rate and kind of care, and adds up the visits of a day. */
#ifndef APPS_CARE_HOURS_MATCH_H
#define APPS_CARE_HOURS_MATCH_H

#include "apps/care/hours/cases.h"
#include "apps/care/hours/visits.h"

struct care_day {
    struct place at; /* of its first visit */
    struct case_agreement *agreement;
    const struct case_sheet *sheet;   /* from which it is taken, or NULL */
    const struct case_budget *budget; /* that the file names, or NULL */
    int32_t day;
    int32_t received, handed_over; /* the latest that the file states, or NO_DAY */
    int64_t minutes, rate;
    bool states_rate; /* otherwise it is the agreed one */
    bool is_kept;     /* it is recorded, and the file does not name it */
    struct care_part {
        const char *kind;
        int64_t minutes;
    } parts[CARE_KINDS_MAX]; /* the longest first */
    size_t part_count;
};

struct care_days {
    struct care_day *items; /* in the arena of the cases; by holder, agreement and day */
    size_t count;
    struct care_day *cancelled; /* of rows with 0 hours; without an agreement if they name none */
    size_t cancelled_count;
    uint64_t *other_funder_lines; /* of the rows that are left to other funders' officers */
    size_t strange_count;
};

/* Takes the kinds of care of a recorded day. False if it has none, or too many. */
bool care_day_read_parts(struct care_day *d, const struct case_day *recorded);

struct match_options {
    const char *funder; /* whose numbers the file has, or NULL */
    bool allows_overlaps;
};

/* Errors go to the findings; with any, the result must not be used. */
struct care_days match_visits(struct cases *c, const struct visits *visits,
                              const struct match_options *options, struct findings *f);

#endif
