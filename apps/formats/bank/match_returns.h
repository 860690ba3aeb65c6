/* Books a statement's fees and returned payments, for match.c. */
#ifndef APPS_FORMATS_BANK_MATCH_RETURNS_H
#define APPS_FORMATS_BANK_MATCH_RETURNS_H

#include "apps/formats/bank/match_steps.h"

void match_take_fee(struct match *m, const struct line *l);

/* What a return cost beyond the amount that it took back. `inherited`, which may be NULL,
 * applies unless the user has decided on the fee itself. */
void match_take_rest(struct match *m, struct line l, int64_t returned,
                     const struct match_word *inherited);

/* Leaves a return of `o`, which may be NULL, if it may be one that has undone an equal order. */
bool match_ask_repeated_return(struct match *m, const struct line *l, const struct match_order *o);

/* The user skips an entry; `o` may be NULL. False unless it is a return that is booked under
 * another reference. */
bool match_skip_booked_return(struct match *m, const struct line *l, const struct match_order *o,
                              const struct match_word *skip);

void match_take_return(struct match *m, const struct line *l, struct match_order *o);

/* Of several with the same party and amount, the latest: the books come out the same. */
struct match_order *match_find_returned(const struct match *m, const struct line *l,
                                        const char *who);

/* Leaves a return without an id if another order of that party fits too, with another result. */
bool match_ask_which_returned(struct match *m, const struct line *l,
                              const struct match_order *likeliest);

#endif
