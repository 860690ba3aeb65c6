/* Finds clients, caregivers, agreements and budgets by the numbers of a funder's caseload. */
#ifndef APPS_CARE_HOURS_NAMES_H
#define APPS_CARE_HOURS_NAMES_H

#include "apps/care/hours/cases.h"

enum hours_name {
    HOURS_NAME_CLIENT,
    HOURS_NAME_CAREGIVER,
    HOURS_NAME_AGREEMENT,
    HOURS_NAME_BUDGET
};

/* The funders whose numbers a file may have. */
struct hours_names {
    const char **funders; /* in the arena of the cases */
    size_t count;
};

/* That funder; without one, an officer's own, and for others those of the readable clients. */
struct hours_names hours_names_of(const struct cases *c, const char *funder);

/* How many entries of `known` a number or a full name may mean. *ret is one of them. */
size_t hours_names_find(const struct hours_names *n, enum hours_name kind, const char *text,
                        const struct map *known, void **ret);

bool hours_names_is_caregiver(const struct hours_names *n, const char *text, const char *party);

/* Skips the "id:" with which a caseload marks a full name. */
const char *hours_names_in_full(const char *text);

#endif
