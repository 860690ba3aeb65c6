/* Finds one person under two numbers in a client's case. The contracts know her only by her party,
 * so they would let her approve her own hours. */
#ifndef APPS_CARE_CASELOAD_SAME_PERSON_H
#define APPS_CARE_CASELOAD_SAME_PERSON_H

#include "apps/care/caseload/plan.h"

/* Whether both have the same words, in any order. */
bool same_person_names_equal(const char *one, const char *other);

/* Adds a fault for each caregiver of the file who seems to be her client, or that client's
 * representative. `people` has their names and accounts. */
void same_person_check(struct case_plan *p, const struct people *people);

#endif
