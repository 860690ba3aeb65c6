/* Assigns an item automatically, if its ids, account and references leave exactly one result
 * (apps/formats/bank/match.h). Names and near amounts only suggest. */
#ifndef APPS_FORMATS_BANK_MATCH_KEYS_H
#define APPS_FORMATS_BANK_MATCH_KEYS_H

#include "apps/formats/bank/batches.h"

/* Otherwise it gives the item a `why`, and perhaps a suggestion. */
void match_by_keys(struct match *m, struct match_item *item);

/* Whether its keys may make it a return, so that other items should come first. */
bool match_may_be_return(struct match *m, const struct match_item *item);

/* If the item may repeat a booking that has no line, says so in it and returns true. */
bool match_wait_if_entered(struct match *m, struct match_item *item, const char *who);
void match_book_unless_entered(struct match *m, struct match_item *item, const char *who);

/* Gives a waiting item all whom its keys name, and a suggestion if it has none. */
void match_describe(struct match *m, struct match_item *item);

/* Lets the batch's waiting credit name all whose take-back is still to come. */
void match_describe_credit(struct match *m, const struct batch *b);

#endif
