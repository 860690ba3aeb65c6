/* Returned orders, and the bank's fees (apps/formats/bank/match.h). */
#ifndef APPS_FORMATS_BANK_MATCH_RETURNS_H
#define APPS_FORMATS_BANK_MATCH_RETURNS_H

#include "apps/formats/bank/batches.h"
#include "apps/formats/bank/shares.h"

/* Books or skips the item as the import's options say. */
void match_take_fee(struct match *m, struct match_item *item);

/* Books the item as the return of that order, and any difference as a fee. Unless a person has
 * decided on the item, the statement must prove it (returns.h). Otherwise it gets a `why`. */
void match_take_return(struct match *m, struct match_item *item, struct match_order *o);

/* The order that an item without an id returns, among these. If there is none or the result depends
 * on which it is, returns NULL, and gives the item a `why`. */
struct match_order *match_find_returned(struct match *m, struct match_item *item,
                                        const struct order_link *orders);

/* Whether the return of `own` is as good as one of `named`, which is returned already. */
bool match_returns_in_place_of(const struct match *m, const struct match_order *own,
                               const struct match_order *named);

/* Books the item as the return of all booked orders of the batch, or gives it a `why`. */
void match_return_batch(struct match *m, struct match_item *item, const struct batch *batch);

#endif
