/* Payments that more than one contract has booked, or is about to (apps/formats/bank/match.h). */
#ifndef APPS_FORMATS_BANK_MATCH_DOUBLES_H
#define APPS_FORMATS_BANK_MATCH_DOUBLES_H

#include "apps/formats/bank/match_steps.h"

/* Fills by_payment, and replaces m->bookings by a list in which each reference occurs once. */
void match_doubles_index(struct match *m);

/* The reference by which that list knows the entry of a booking. */
const char *match_doubles_ref(const struct match *m, const char *who, const char *ref);

/* Asks about such a payment, or undoes the surplus bookings. Returns false if it is an ordinary
 * payment. `w` and `order`, which the payment names, may be NULL. */
bool match_doubles_take(struct match *m, const struct line *l, const struct match_word *w,
                        const struct match_order *order);

/* Fills m->doubles, after the last payment was taken. */
void match_doubles_list(struct match *m);

#endif
