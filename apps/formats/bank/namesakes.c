#include "apps/formats/bank/namesakes.h"

#include <stdlib.h>

#include "apps/formats/bank/match_steps.h"
#include "base/require.h"

/* The payment's order, or the first of its batch; NULL if it names neither. */
static const struct match_order *named_order(const struct match *m, const struct camt_payment *p)
{
    const struct match_order *o = match_find_id(&m->by_id, bytes_text(p->end_to_end));
    if (o == NULL) {
        o = match_find_id(&m->by_batch, bytes_text(p->batch));
    }
    return o != NULL ? o : match_find_id(&m->by_batch, bytes_text(p->message));
}

/* ---- the same amount ---- */

static bool is_booked_for(const struct match *m, const struct movement *v, const char *who)
{
    for (size_t i = 0; i < m->booking_count; i++) {
        if (strcmp(m->bookings[i].who, who) == 0 && duplicates_find(m, m->bookings[i].ref) == v) {
            return true;
        }
    }
    return false;
}

/* Another order of the same party proves nothing: a format without ids books her earliest. */
static bool names_another_order(const struct match *m, const struct camt_entry *e,
                                const struct movement *v, const struct movement *spare)
{
    const struct match_order *o = named_order(m, &m->camt->payments[e->first]);
    if (o == NULL || v->settled == NULL || (o->cents > 0) != (e->cents > 0) ||
        (v->order == NULL && strcmp(o->batch, v->settled->batch) == 0)) {
        return false;
    }
    const bool is_its_own =
        o->state == MATCH_BOOKED && spare != NULL && duplicates_find(m, o->ref) == spare;
    return (o->state == MATCH_OPEN || is_its_own) && !is_booked_for(m, v, o->who);
}

/* ---- another amount ---- */

/* Whether the booking is a payment of `cents`, or that less the fee of a return. */
static bool may_book(struct match *m, const struct match_booking *b, int64_t cents)
{
    const struct match_booking *fee = match_booked(m, match_ref(m, b->ref, "f", 0));
    if (fee != NULL) {
        return b->cents + fee->cents == cents;
    }
    const bool corrected = match_booked(m, match_ref(m, b->ref, "u", 1)) != NULL;
    return b->cents == cents ||
           (b->undone && !corrected && cents < b->cents && (cents > 0) == (b->cents > 0));
}

static bool names_only_other_batches(const struct match *m, const struct camt_entry *e,
                                     const char *batch)
{
    for (size_t i = e->first; i < e->first + e->count; i++) {
        const struct match_order *o = named_order(m, &m->camt->payments[i]);
        if (o == NULL || strcmp(o->batch, batch) == 0) {
            return false;
        }
    }
    return true;
}

/* Whether the booking may be a share of the batch, or of its return. */
static bool has_order_for(const struct match *m, const char *batch, const struct match_booking *b)
{
    for (const struct match_order *o = map_get(&m->by_batch, bytes_text(batch));
         o < m->orders + m->order_count && strcmp(o->batch, batch) == 0; o++) {
        if (llabs(o->cents) == llabs(b->cents)) {
            return true;
        }
    }
    return false;
}

/* Formats may list the payments of an entry in different order. */
static bool has_payment_for(struct match *m, const struct camt_entry *e,
                            const struct match_booking *b)
{
    for (size_t i = e->first; i < e->first + e->count; i++) {
        if (may_book(m, b, m->camt->payments[i].cents)) {
            return true;
        }
    }
    return false;
}

static bool may_be_part(struct match *m, const struct camt_entry *e, const struct movement *v)
{
    const struct match_booking *single = match_booked(m, v->ref);
    if (single != NULL && may_book(m, single, e->cents)) {
        return v->order == NULL || single->cents == e->cents; /* an order has no fee */
    }
    if (v->part == NULL) {
        /* The shares of a split add up to the entry, unless they were taken out. */
        return single == NULL &&
               (v->cents == 0 || match_booked(m, match_ref(m, v->ref, "s", 1)) == NULL);
    }
    if (e->count > 1 && m->camt->payments[e->first].no != 0) {
        return true; /* it is kept, and lacks the payments that are booked */
    }
    if (v->settled != NULL && names_only_other_batches(m, e, v->settled->batch)) {
        return false;
    }
    if (e->count > 1) {
        return has_payment_for(m, e, v->part);
    }
    const struct camt_payment *p = &m->camt->payments[e->first];
    const struct match_order *named = named_order(m, p);
    if (named != NULL) {
        return v->settled != NULL || has_order_for(m, named->batch, v->part);
    }
    return p->iban[0] == '\0' || p->ordered; /* somebody's own transfer is no total */
}

enum namesake namesake_compare(struct match *m, const struct camt_entry *e,
                               const struct movement *booked, const struct movement *spare)
{
    require(booked->booked);
    if (booked->cents != e->cents) {
        return !booked->other_account && may_be_part(m, e, booked) ? NAMESAKE_SAME : NAMESAKE_OTHER;
    }
    if (names_another_order(m, e, booked, spare)) {
        return NAMESAKE_OTHER;
    }
    return booked->other_account ? NAMESAKE_EQUAL : NAMESAKE_SAME;
}
