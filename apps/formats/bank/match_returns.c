#include "apps/formats/bank/match_returns.h"

#include <stdlib.h>

#include "apps/formats/bank/match_batch.h"
#include "apps/formats/bank/match_keys.h"
#include "apps/formats/bank/returns.h"
#include "apps/formats/bank/status_match.h"

void match_take_fee(struct match *m, struct match_item *item)
{
    if (m->fees != NULL) {
        match_book_unless_entered(m, item, m->fees);
    } else if (m->skips_fees && item->line->account != NULL) {
        (void)shares_set_aside(m, item, SHARE_UNRELATED, item->cents);
        item->is_assigned = true;
    } else {
        item->why = "it is a fee of the bank; for all of them, give --fees WHO or --skip fees";
    }
}

static void settle_with_fee(struct match *m, struct match_item *item, int64_t returned)
{
    struct match_item *fee = shares_settle(m, item, returned);
    if (fee != NULL) {
        fee->is_fee = true;
        match_take_fee(m, fee);
    }
}

/* ---- the booking that a return takes back ---- */

static struct booked *standing_booking(const struct match *m, const struct match_order *o)
{
    struct booked *b = shares_booking_of(m, o);
    return b != NULL && !b->booking.undone ? b : NULL;
}

/* A party's debt and hold are the same, whichever of her equal debits comes back. The terms of a
 * bill and the claims in a transfer are not. */
static bool is_interchangeable(const struct match *m, const struct match_order *o)
{
    return o->cents > 0 && m->contracts[match_contract_of(m, o->who)].holders_pay;
}

/* Another return may have taken this order's place: one without an id, or one after a mistake. */
static struct booked *find_equal_booking(struct match *m, const struct match_item *item,
                                         const struct match_order *o)
{
    struct booked *found = NULL;
    for (const struct order_link *l = shares_orders_of(m, o->who); l != NULL; l = l->next) {
        struct booked *b = l->order->cents == o->cents ? standing_booking(m, l->order) : NULL;
        const bool is_in_time =
            b != NULL && (b->booking.day <= item->line->day || item->is_decided);
        if (is_in_time && is_interchangeable(m, o) &&
            (found == NULL || b->booking.day >= found->booking.day)) {
            found = b;
        }
    }
    return found;
}

/* A withdrawn order that the bank has executed is booked as her own payment. */
static struct booked *find_own_payment(const struct match *m, const struct match_order *o,
                                       bool is_returned)
{
    struct booked *found = NULL;
    for (struct booked *b = shares_bookings_of(m, o->who); b != NULL; b = b->earlier) {
        const struct match_booking *k = &b->booking;
        const int32_t days = abs(k->day - o->due);
        const bool has_state = is_returned ? b->returned_by != NULL : !k->undone;
        if (k->cents == o->cents && has_state && b->order == NULL && days < LINE_WEEK &&
            (found == NULL || days < abs(found->booking.day - o->due))) {
            found = b;
        }
    }
    return found;
}

static bool is_taken_back(const struct match *m, const struct match_order *o)
{
    if (o->state == MATCH_WITHDRAWN) {
        return shares_is_cancelled(m, o) || find_own_payment(m, o, true) != NULL;
    }
    return o->state == MATCH_BOOKED && standing_booking(m, o) == NULL;
}

static struct booked *find_booking(struct match *m, const struct match_item *item,
                                   const struct match_order *o)
{
    if (is_taken_back(m, o)) {
        return find_equal_booking(m, item, o);
    }
    return o->state == MATCH_WITHDRAWN ? find_own_payment(m, o, false) : standing_booking(m, o);
}

/* ---- returns ---- */

static bool is_believable(struct match *m, struct match_item *item, const struct match_order *o)
{
    char amounts[2][SEPA_AMOUNT_SIZE];
    const int64_t fee = -(o->cents + item->cents);
    if (fee < 0) {
        item->why = arena_printf(&m->arena, "it returns only part of the order %s of %s for %s",
                                 o->id, o->who, sepa_amount(llabs(o->cents), amounts[0]));
        return false;
    }
    if (fee == 0 || item->is_decided ||
        (item->payment->cents == item->cents && return_is_proven(item->payment, o->cents))) {
        return true;
    }
    item->why = arena_printf(&m->arena,
                             "it refers to the order %s of %s for %s, but the bank does not state "
                             "a return with charges of %s",
                             o->id, o->who, sepa_amount(llabs(o->cents), amounts[0]),
                             sepa_amount(fee, amounts[1]));
    /* A payee may send a part back. Nobody refunds more than a debit, and as her charge, a return
     * would lose its hold. */
    const bool is_repayment = o->cents < 0 && !return_is_claimed(item->payment);
    if (is_repayment || fee <= RETURN_UNSTATED_CHARGES_CENTS_MAX) {
        item->suggestion = is_repayment ? o->who : o->id;
    }
    return false;
}

void match_take_return(struct match *m, struct match_item *item, struct match_order *o)
{
    if (!is_believable(m, item, o)) {
        return;
    }
    if (match_is_rejected(o) && match_cancel_rejected(m, item, o)) {
        o->rejection = return_code_prefer(o->rejection, return_code_of(item->payment));
        settle_with_fee(m, item, -o->cents);
        return;
    }
    struct booked *b = find_booking(m, item, o);
    if (b == NULL) {
        const char *state = is_taken_back(m, o)
                                ? "is returned already"
                                : "no statement has shown yet; import the one that has it, too";
        item->why = arena_printf(&m->arena, "it returns the order %s of %s, which %s", o->id,
                                 o->who, state);
    } else if (item->is_decided || !match_wait_if_entered(m, item, o->who)) {
        /* The reason of one order must not hide that the reason of another is unknown. */
        const char *rejection = (b->order != NULL ? b->order : o)->rejection;
        shares_return(m, item, b, return_code_prefer(return_code_of(item->payment), rejection));
        settle_with_fee(m, item, -o->cents);
    }
}

/* If the bank states the original amount, no other fits. */
static bool has_amount_of(const struct match_item *item, const struct match_order *o)
{
    const struct camt_payment *p = item->payment;
    if ((o->cents > 0) == (item->cents > 0)) {
        return false;
    }
    if (p->instructed != 0 && p->instructed != llabs(item->cents)) {
        return llabs(o->cents) == p->instructed;
    }
    return o->cents == -item->cents || o->cents == -(item->cents + p->charges);
}

static bool awaits_take_back(struct match *m, const struct match_item *item,
                             const struct match_order *o)
{
    const char *code = return_code_of(item->payment);
    return o->rejection != NULL && (code == NULL || strcmp(code, o->rejection) == 0) &&
           (match_is_rejected(o) ? match_is_near_due(o, item->line->day) && !is_taken_back(m, o)
                                 : standing_booking(m, o) != NULL);
}

static bool may_be_returned(struct match *m, const struct match_item *item,
                            const struct match_order *o)
{
    const struct booked *b = standing_booking(m, o);
    if (b != NULL) {
        return b->booking.day <= item->line->day + LINE_WEEK;
    }
    /* A take-back may precede the credit. */
    return o->state == MATCH_OPEN && !is_interchangeable(m, o) &&
           match_is_near_due(o, item->line->day);
}

static bool is_rival(const struct match *m, const struct match_order *a,
                     const struct match_order *b)
{
    return a->cents != b->cents || strcmp(a->who, b->who) != 0 || !is_interchangeable(m, a);
}

bool match_returns_in_place_of(const struct match *m, const struct match_order *own,
                               const struct match_order *named)
{
    return is_taken_back(m, named) && !is_rival(m, own, named);
}

struct match_order *match_find_returned(struct match *m, struct match_item *item,
                                        const struct order_link *orders)
{
    struct match_order *found = NULL;
    const struct match_order *rival = NULL;
    bool is_awaited = false;
    for (const struct order_link *l = orders; l != NULL; l = l->next) {
        struct match_order *o = l->order;
        const bool awaits = has_amount_of(item, o) && awaits_take_back(m, item, o);
        if (awaits && !is_awaited) {
            is_awaited = true;
            found = o;
            rival = NULL;
        } else if (awaits ||
                   (!is_awaited && has_amount_of(item, o) && may_be_returned(m, item, o))) {
            struct match_order *latest = found == NULL || o->due >= found->due ? o : found;
            rival = found != NULL && is_rival(m, o, found) ? (latest == o ? found : o) : rival;
            found = latest;
        }
    }
    if (found == NULL) {
        item->why =
            "it is a return, and has neither the id of a booked order, nor its party and amount";
    } else if (rival != NULL) {
        item->why = arena_printf(&m->arena, "it may return the order %s of %s, or %s of %s",
                                 found->id, found->who, rival->id, rival->who);
        item->suggestion = found->id;
    }
    return rival == NULL ? found : NULL;
}

void match_return_batch(struct match *m, struct match_item *item, const struct batch *batch)
{
    const char *code = return_code_of(item->payment);
    int64_t cents = 0;
    for (const struct match_order *o = batch->first; o < batch->end; o++) {
        cents -= standing_booking(m, o) != NULL ? o->cents : 0;
    }
    if (cents == 0 || item->cents > cents) {
        item->why = arena_printf(&m->arena, "it does not return all that is booked of the batch %s",
                                 batch->first->batch);
        return;
    }
    if (batch->end - batch->first > 1 && (code == NULL || sepa_final_return(code) != NULL)) {
        code = STATUS_UNSPECIFIED_REASON; /* it is about the office's own account */
    }
    for (const struct match_order *o = batch->first; o < batch->end; o++) {
        struct booked *b = standing_booking(m, o);
        if (b != NULL) {
            shares_return(m, shares_item_of_order(m, item, o), b, code);
        }
    }
    settle_with_fee(m, item, cents);
}
