/* Finds one person under two numbers in a client's case. The contracts know her only by her party,
 * so they would let her approve her own hours. */
#ifndef APPS_CARE_CASELOAD_SAME_PERSON_H
#define APPS_CARE_CASELOAD_SAME_PERSON_H

#include "apps/care/caseload/plan.h"

/* Whether both have the same words, in any order. */
bool same_person_names_equal(const char *one, const char *other);

/* Adds a fault for each caregiver who seems to be her client, or that client's representative, if
 * the file has one of the two. `people` has the names and accounts that the office's files give. */
void same_person_check(struct case_plan *p, const struct people *people);

#endif
