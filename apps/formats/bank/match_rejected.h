/* The money of orders that the bank has rejected (apps/formats/bank/match.h).
 *
 * A bank that books *gross* moves the whole batch and takes each rejected order back, on any
 * statement, before or after. One that books *net* moves only the other orders.
 *
 *   share       the order's amount, alone or within the batch's entry
 *   take-back   the opposite amount; any charges are a fee
 *
 * Neither is booked, because the party has not paid or been paid, and her amount may have been
 * ordered again. The first of the two is left until the second arrives. Then they cancel each other
 * and become `decisions`. If the share was booked before the rejection was known, the take-back is
 * an ordinary return. */
#ifndef APPS_FORMATS_BANK_MATCH_REJECTED_H
#define APPS_FORMATS_BANK_MATCH_REJECTED_H

#include "apps/formats/bank/match_steps.h"

/* After the orders and `decided` are indexed. */
void match_rejected_index(struct match *m);

/* Notes the withdrawn orders that this payment may take back. A share can be cancelled only if its
 * take-back is known, which is matched after it. `named` is the order that it names, or NULL. */
void match_rejected_expect(struct match *m, const struct line *l, const struct match_order *named);

/* Whether the order's share and take-back are to cancel each other. */
bool match_rejected_cancels(const struct match *m, const struct match_order *o);

/* Whether the order's share, or its take-back, is known: `cents` has the sign of the one. */
bool match_rejected_has(const struct match *m, const struct match_order *o, int64_t cents);

/* Whether either is known, or expected. */
bool match_rejected_is_gross(const struct match *m, const struct match_order *o);

/* Its replacement for the same day if that is booked, or NULL. Without ids, that booking may be
 * its own share. */
const struct match_order *match_rejected_booked_twin(const struct match *m,
                                                     const struct match_order *o);

/* The order of a payment that an earlier import has cancelled, or NULL. */
struct match_order *match_rejected_order_of(const struct match *m, const struct line *l);

/* Whether the payment may repeat the order's share or take-back of another statement. */
bool match_rejected_may_repeat(const struct match *m, const struct line *l,
                               const struct match_order *o);

/* Takes a share, or a take-back apart from its fee. False: the whole payment is left. */
bool match_rejected_take(struct match *m, const struct line *l, struct match_order *o);

/* The references under which statements have shown an order's take-back so far. */
struct take_back_ref {
    const char *ref;
    const struct line *line; /* NULL: of an earlier import */
    const struct take_back_ref *next;
};

const struct take_back_ref *match_rejected_take_back_refs(const struct match *m,
                                                          const struct match_order *o);

/* The booking of a withdrawn order's share, which has no link to the order; or NULL. `confirmed`:
 * any booking of that party and amount will do. */
struct match_booking *match_rejected_booked_share(struct match *m, const struct match_order *o,
                                                  bool confirmed);

/* After the last payment: cancels the pairs, and leaves the rest. */
void match_rejected_finish(struct match *m);

#endif
