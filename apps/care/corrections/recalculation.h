/* Finds, by dry runs, the decided claims that today's facts would decide otherwise. */
#ifndef APPS_CARE_CORRECTIONS_RECALCULATION_H
#define APPS_CARE_CORRECTIONS_RECALCULATION_H

#include "apps/care/corrections/casebook.h"

struct recalculation {
    struct casebook *book;
    struct entries changes;      /* to propose */
    struct entries waiting;      /* proposed already, and still right */
    struct entries dropped;      /* earlier proposals that nothing replaces */
    struct entries more_minutes; /* for a manual correction */
    struct entries not_judged;   /* each with its obstacle */
    size_t judged, below_floor;
    size_t rejected; /* by recalculation_submit, which moves them to not_judged */
};

/* Call recalculation_done also after a failure. */
err recalculation_find(struct casebook *book, struct recalculation *ret) ERR_MUST_USE;

/* Proposes the changes, and drops what is stale. */
err recalculation_submit(struct recalculation *r, const char *reason) ERR_MUST_USE;

/* Accepts an all-zero struct. */
void recalculation_done(struct recalculation *r);

#endif
