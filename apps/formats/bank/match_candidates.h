/* The orders that a payment without an id may carry out (apps/formats/bank/match.h). */
#ifndef APPS_FORMATS_BANK_MATCH_CANDIDATES_H
#define APPS_FORMATS_BANK_MATCH_CANDIDATES_H

#include "apps/formats/bank/match_steps.h"

/* Leaves the payment, and names the likeliest orders that have its amount. False if none has. */
bool match_candidates_ask(struct match *m, const struct line *l);

/* Leaves a payment whose text quotes an order of the opposite direction, and names that order. The
 * bank has not called it a return. False if it quotes none, or is a receipt from a known payer. */
bool match_candidates_ask_return(struct match *m, const struct line *l);

/* As match_ask_duplicate, but advises --assign where the payment fits a withdrawn transfer, which
 * --distinct alone would not book. */
void match_candidates_ask_duplicate(struct match *m, const struct line *l, const char *of,
                                    const char *why);

/* Books a payment that the user has assigned to `who`, and notes that party's withdrawn or booked
 * transfer that it carries out. `named` is the order whose id it has, or NULL. */
void match_candidates_book(struct match *m, const struct line *l, const char *who,
                           const struct match_order *named);

/* After the last payment: sets `like_order` in the steps that the user has assigned, and in
 * others if the order was due. Also sets `replacement`. */
void match_candidates_mark(struct match *m);

#endif
