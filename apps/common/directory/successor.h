/* A number stays with its person. A successor who is typed over a row would take over her debts,
 * credits and documents. */
#ifndef APPS_COMMON_DIRECTORY_SUCCESSOR_H
#define APPS_COMMON_DIRECTORY_SUCCESSOR_H

#include "apps/common/people/people.h"
#include "cli/common/option_values.h"

/* For option tables. */
#define SAME_PERSON_OPTION                                                                         \
    {"same-person", "NAME", "confirm that this party's new name and account are hers", true}

/* Adds an error if both the name and the IBAN change, unless `same_people` names her party. Either
 * row may be NULL. */
void successor_check(const struct person *before, const struct person *after,
                     struct option_values same_people, struct findings *f);

#endif
