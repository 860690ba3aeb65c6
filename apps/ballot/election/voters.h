/* The people list from which a roll is made. */
#ifndef APPS_BALLOT_ELECTION_VOTERS_H
#define APPS_BALLOT_ELECTION_VOTERS_H

#include "apps/common/people/people.h"

/* False for a row that stands for a role, such as the organiser. */
bool ballot_is_voter(const struct person *p);

/* As people_read, with a fault for each row that perhaps should get no code.
 * `opening_day` is the first day of the vote. */
void ballot_voters_read(const char *path, const char *contract, int32_t opening_day,
                        struct people *ret, struct findings *f);

#endif
