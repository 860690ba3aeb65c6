/* One entry of a statement for a whole batch of orders (apps/formats/bank/match.h). A batch is
 * given by its first order. */
#ifndef APPS_FORMATS_BANK_MATCH_BATCH_H
#define APPS_FORMATS_BANK_MATCH_BATCH_H

#include "apps/formats/bank/match_steps.h"

/* The part of such an entry that belongs to one order. */
struct line match_batch_share(struct match *m, const struct line *l, const struct match_order *o);

/* Books the orders, or returns them if the entry has the opposite direction. confirmed: a person
 * says that it is this batch, even if the bank has carried it out twice. */
void match_batch_take(struct match *m, const struct line *l, struct match_order *first,
                      bool confirmed);

/* Gives the entry's reason to the orders that an earlier import has returned with it. */
void match_batch_note_reason(struct match *m, const struct line *l, struct match_order *first);

/* The batch of an entry without an id: the one unfinished batch with its amount and about its day.
 * NULL: none, or several. *ret_certain: an earlier import has taken the entry as this batch. */
struct match_order *match_batch_find(struct match *m, const struct line *l, bool *ret_certain);

#endif
