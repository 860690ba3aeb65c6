/* Payments that may be booked already under another reference. duplicates.h compares whole entries
 * before matching; this compares a payment once its party or order is known. */
#ifndef APPS_FORMATS_BANK_MATCH_TWINS_H
#define APPS_FORMATS_BANK_MATCH_TWINS_H

#include "apps/formats/bank/match_steps.h"

enum {
    LATE_DAYS = 10, /* a batch is carried out so long after its day at most */
};

/* The money is that of another movement, and counts once in the bank's totals. */
void match_total_once(struct match *m, const struct line *l, struct movement *same);

/* The same for a whole payment, which is then reported as booked before. */
void match_count_once(struct match *m, const struct line *l, struct movement *same);

/* Leaves the payment as a possible duplicate of the reference `of`. */
void match_ask_duplicate(struct match *m, const struct line *l, const char *of, const char *why);

/* The movement in which another statement showed this order on the same day, or NULL. One format
 * may list the orders of a batch and another only their total. */
struct movement *match_shown_before(const struct match *m, const struct line *l,
                                    const struct match_order *o);

/* The same money under a reference that the payment's statement does not have. Each booking is
 * the twin of one payment of a statement at most. */
const char *match_claim_twin(struct match *m, const struct line *l, const char *who, bool late);

/* The same among the returns of that party. */
const char *match_claim_twin_return(struct match *m, const struct line *l, const char *who);

/* late: the twin may have been entered by hand, days after the bank booked it. */
void match_book_unless_twin(struct match *m, const struct line *l, const char *who, bool late);

#endif
