/* Finds clients, caregivers, agreements and budgets by the numbers of a funder's caseload. */
#ifndef APPS_CARE_HOURS_NAMES_H
#define APPS_CARE_HOURS_NAMES_H

#include "apps/care/hours/cases.h"

/* That funder; without one, an officer's own, and for others those of the readable clients. */
struct numbering hours_names_of(const struct cases *c, const char *funder);

/* How many entries of `known` a number or a full name may mean. *ret is one of them. */
size_t hours_names_find(const struct numbering *n, enum case_subject subject, const char *text,
                        const struct map *known, void **ret);

bool hours_names_is_caregiver(const struct numbering *n, const char *text, const char *party);

/* Whether it is a full name from the series of a funder whom the signer does not serve. */
bool hours_names_is_strange(const struct cases *c, enum case_subject subject, const char *text);

/* Skips the "id:" with which a caseload marks a full name. */
const char *hours_names_in_full(const char *text);

#endif
