/* The days of timesheets that nobody has claimed, in place of those of a file. */
#ifndef APPS_CARE_HOURS_WAITING_H
#define APPS_CARE_HOURS_WAITING_H

#include "apps/care/hours/match.h"

struct waiting_options {
    const char *funder;                      /* whose numbers the next three are, or NULL */
    const char *client, *caregiver, *budget; /* NULL: any */
    int32_t least_age;                       /* in days since the latest handover */
    bool replaces;                           /* a withdrawn or rejected claim does not count */
};

struct waiting {
    struct care_days days;
    size_t too_recent; /* timesheets that are left to their clients */
};

/* For an officer, after cases_load_claims. Timesheets that it must leave out go to the findings as
 * faults; the result has the others. INVALID if an option names nothing. */
err waiting_find(struct cases *c, const struct waiting_options *options, struct findings *findings,
                 struct waiting *ret) ERR_MUST_USE;

#endif
