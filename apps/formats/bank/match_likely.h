/* Whose an unmatched payment probably is. This is a suggestion for a person, and books nothing. */
#ifndef APPS_FORMATS_BANK_MATCH_LIKELY_H
#define APPS_FORMATS_BANK_MATCH_LIKELY_H

#include "apps/formats/bank/match.h"

/* Sets `likely` of what is left: whom its text names, then who has its account, then who has its
 * name, in any order of the words. Where debts are kept by bill, these are their unpaid bills. */
void match_likely_mark(struct match *m);

#endif
