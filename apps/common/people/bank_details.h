/* The bank accounts in a people list, as bank files read them. Whatever stores a row runs the same
 * code first, so that a stored list can be used. */
#ifndef APPS_COMMON_PEOPLE_BANK_DETAILS_H
#define APPS_COMMON_PEOPLE_BANK_DETAILS_H

#include "apps/common/people/people.h"
#include "apps/formats/bank/sepa.h"

/* Fills in a zeroed holder, and adds her errors to `f`. `losses` is NULL, or gets a notice for each
 * text of which a bank file loses a part. */
void bank_details_read(struct findings *f, struct findings *losses, const struct person *p,
                       struct sepa_holder *h);

/* The same for her address, which only accounts outside the European Economic Area need. */
void bank_details_read_address(struct findings *f, struct findings *losses, const struct person *p,
                               struct sepa_holder *h);

/* Reports the errors of bank_details_read, and a mandate that is dated more than a year ahead. */
void bank_details_check_one(const struct person *person, struct findings *f);

/* Reports that `person` has the mandate reference of the other's account. */
void bank_details_check_pair(const struct person *person, const struct person *other,
                             struct findings *f);

/* Both checks, for a whole list. */
void bank_details_check(const struct people *people, struct findings *f);

#endif
