/* Ties that the order on the ballot has decided. The contract records only who wins. */
#ifndef APPS_BALLOT_ELECTION_TIES_H
#define APPS_BALLOT_ELECTION_TIES_H

#include "apps/ballot/election/election.h"

/* Sets `tied` in each option of a counted election that has as many votes as another, if the budget
 * or seats that were left for them suffice for some, but not for all. */
void election_mark_ties(struct election *e);

#endif
