#include "apps/formats/bank/match_returns.h"

#include <stdlib.h>

#include "apps/formats/bank/match_payer.h"
#include "apps/formats/bank/match_rejected.h"
#include "apps/formats/bank/match_twins.h"
#include "apps/formats/bank/returns.h"
#include "base/require.h"

void match_take_fee(struct match *m, const struct line *l)
{
    if (m->fees != NULL) {
        match_book_unless_twin(m, l, m->fees, false);
    } else if (m->skips_fees) {
        m->skipped_cents += l->cents;
    } else {
        match_ask(m, l, "a fee of the bank (for all of them: --fees WHO, or --skip fees)",
                  m->fee_hint);
    }
}

/* The fee of a take-back that another statement has shown as `first_ref`. */
static void take_repeated_fee(struct match *m, const struct line *l, const char *first_ref)
{
    const struct match_booking *first = match_current(m, match_ref(m, first_ref, "f", 0));
    if (first != NULL && !first->undone && first->cents == l->cents) {
        match_total_once(m, l, duplicates_find(m, first_ref));
    } else if (m->fees == NULL && m->skips_fees) {
        match_take_fee(m, l);
    } else {
        match_ask_duplicate(m, l, first_ref,
                            arena_printf(&m->arena,
                                         "it is the fee of a take-back that is already known as %s",
                                         first_ref));
    }
}

/* `first_ref` is the reference under which the return was first seen. */
static void take_rest(struct match *m, struct line l, int64_t returned,
                      const struct match_word *inherited, const char *first_ref)
{
    const bool is_repeated = strcmp(l.ref, first_ref) != 0;
    require(l.cents <= returned); /* a fee is never a credit */
    l.cents -= returned;
    l.ref = match_ref(m, l.ref, "f", 0);
    if (l.cents == 0) {
        return;
    }
    const struct match_word *w = match_word_on(m, &l);
    if (w == NULL) {
        w = inherited;
    }
    if (match_take_change(m, &l, w)) {
        return;
    }
    const struct match_booking *booked = match_booked(m, l.ref);
    if (booked != NULL) {
        if (w != NULL && w->to != NULL && booked->cents == l.cents) {
            match_correct(m, l, w->to);
        } else if (w != NULL && w->to != NULL) {
            match_leave(m, &l,
                        "this reference is booked with another amount; compare with the bank");
        }
        return;
    }
    l.distinct = true; /* its return is not a duplicate */
    if (w != NULL && w->to == NULL && !w->distinct) {
        match_skip(m, &l);
    } else if (w != NULL && w->to != NULL) {
        match_book(m, &l, w->to);
    } else if (w == NULL && is_repeated) {
        take_repeated_fee(m, &l, first_ref);
    } else {
        match_take_fee(m, &l);
    }
}

void match_take_rest(struct match *m, struct line l, int64_t returned,
                     const struct match_word *inherited)
{
    take_rest(m, l, returned, inherited, l.ref);
}

/* The likelier answer comes first. */
static void ask_return(struct match *m, const struct line *l, const struct match_order *o)
{
    char texts[2][SEPA_AMOUNT_SIZE];
    const int64_t fee_cents = llabs(o->cents + l->cents);
    const char *ordered = sepa_amount(llabs(o->cents), texts[0]);
    const char *fee = sepa_amount(fee_cents, texts[1]);
    const char *why = NULL;
    if (return_is_claimed(l->payment) && fee_cents <= RETURN_UNSTATED_CHARGES_CENTS_MAX) {
        why = arena_printf(
            &m->arena,
            "it refers to the order %s of %s for %s, but the bank does not state a return with "
            "charges of %s; --assign '%s=%s' makes the whole order due again and books a fee of "
            "%s; if it was not returned, give --assign '%s=WHO' or --skip '%s'",
            o->id, o->who, ordered, fee, l->ref, o->id, fee, l->ref, l->ref);
    } else {
        why = arena_printf(&m->arena,
                           "it refers to the order %s of %s for %s, but the bank does not state a "
                           "return with charges of %s; for a refund or other payment, give "
                           "--assign '%s=%s' (or another party) or --skip '%s'; --assign '%s=%s' "
                           "makes the whole order due again and books a fee of %s",
                           o->id, o->who, ordered, fee, l->ref, o->who, l->ref, l->ref, o->id, fee);
    }
    match_leave(m, l, why)->return_of = o->id;
}

/* The take-back of a withdrawn order whose share is not booked. */
static void take_back(struct match *m, const struct line *l, struct match_order *o)
{
    const char *first_ref = match_rejected_take(m, l, o);
    if (first_ref != NULL) {
        take_rest(m, *l, -o->cents, NULL, first_ref);
    }
}

void match_take_return(struct match *m, const struct line *l, struct match_order *o)
{
    const bool withdrawn = o->state == MATCH_WITHDRAWN;
    struct match_booking *b =
        withdrawn ? match_rejected_booked_share(m, o, l->confirmed) : match_booked(m, o->ref);
    if (o->state == MATCH_OPEN) {
        match_leave(m, l,
                    arena_printf(&m->arena,
                                 "it returns the order %s, which no statement has shown yet; "
                                 "import the one that has it, too",
                                 o->id));
    } else if (b == NULL ? !withdrawn : b->undone) {
        match_ask(m, l,
                  arena_printf(&m->arena, "it returns the order %s of %s, which is %s", o->id,
                               o->who, b == NULL ? "withdrawn" : "returned already"),
                  NULL);
    } else if (l->cents > -(b != NULL ? b->cents : o->cents)) {
        match_ask(m, l,
                  arena_printf(&m->arena, "it returns another amount than the order %s of %s had",
                               o->id, o->who),
                  NULL);
    } else if (!l->confirmed && !return_is_proven(l->payment, o->cents) &&
               match_rejected_order_of(m, l) != o) {
        ask_return(m, l, o);
    } else if (b == NULL) {
        take_back(m, l, o);
    } else {
        int64_t returned = -b->cents;
        o->return_code = return_code_prefer(return_code_of(l->payment), o->rejection);
        match_undo(m, *l, b)->booking.return_code = o->return_code;
        match_take_rest(m, *l, returned, NULL);
    }
}

/* How likely a return without an id is of this order; 0: it cannot be. A rejected order may have
 * been ordered and booked again with the same amount. */
static int return_rank(const struct match *m, const struct match_order *o)
{
    const struct match_booking *b = match_booked(m, o->ref);
    if (b != NULL) {
        return b->undone ? 0 : o->rejection != NULL ? 3 : 2;
    }
    if (!match_rejected_cancels(m, o) || match_rejected_has(m, o, -o->cents)) {
        return 0;
    }
    const bool may_be_shown = match_rejected_booked_twin(m, o) != NULL;
    return may_be_shown || match_rejected_has(m, o, o->cents) ? 3 : 1;
}

struct match_order *match_find_returned(const struct match *m, const struct line *l,
                                        const char *who)
{
    struct match_order *found = NULL;
    for (struct match_order *o = NULL; (o = match_next_order(m, who, o)) != NULL;) {
        bool fits = (o->cents > 0) != (l->cents > 0) &&
                    (o->cents == -l->cents || llabs(o->cents) == l->payment->instructed);
        const int rank = fits ? return_rank(m, o) : 0;
        if (rank == 0 || (who == NULL && !match_payer_holds(m, l->payment, o))) {
            continue;
        }
        if (found != NULL && strcmp(found->who, o->who) != 0) {
            return NULL;
        }
        const int best = found == NULL ? 0 : return_rank(m, found);
        if (rank > best || (rank == best && o->due > found->due)) {
            found = o;
        }
    }
    return found;
}
