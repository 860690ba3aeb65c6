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

static bool is_left(const struct match *m, const char *ref)
{
    for (size_t i = 0; i < m->left_count; i++) {
        if (strcmp(m->left[i].booking.ref, ref) == 0) {
            return true;
        }
    }
    return false;
}

/* Another statement may have shown the same take-back, and so the same fee. */
static void take_fee_of_take_back(struct match *m, const struct line *l,
                                  const struct match_order *o)
{
    const char *rival = NULL;
    for (const struct take_back_ref *t = match_rejected_take_back_refs(m, o); t != NULL;
         t = t->next) {
        const char *ref = match_ref(m, t->ref, "f", 0);
        const struct match_booking *b = match_current(m, ref);
        if (b != NULL && !b->undone && b->cents == l->cents) {
            match_total_once(m, l, duplicates_find(m, ref));
            return;
        }
        if (b != NULL || is_left(m, ref)) {
            rival = ref;
        }
    }
    if (rival == NULL || (m->fees == NULL && m->skips_fees)) {
        match_take_fee(m, l);
    } else {
        match_ask_duplicate(m, l, rival,
                            arena_printf(&m->arena,
                                         "another statement has shown the fee of this take-back "
                                         "as %s",
                                         rival));
    }
}

/* If it was left because it is booked as an entry of its own, the user says that it is. */
static void skip_fee(struct match *m, const struct line *l)
{
    const char *twin = match_claim_twin(m, l, m->fees, false);
    if (twin == NULL) {
        match_skip(m, l);
    } else {
        match_decide(m, l, NULL);
        match_total_once(m, l, duplicates_find(m, twin));
    }
}

/* `taken_back` is the withdrawn order of a take-back, and NULL for other returns. */
static void take_rest(struct match *m, struct line l, int64_t returned,
                      const struct match_word *inherited, const struct match_order *taken_back)
{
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
    l.is_return_fee = true;
    l.distinct = w != NULL && w->distinct;
    if (w != NULL && w->to == NULL && !w->distinct) {
        skip_fee(m, &l);
    } else if (w != NULL && w->to != NULL) {
        match_book(m, &l, w->to);
    } else if (taken_back != NULL && !l.distinct) {
        take_fee_of_take_back(m, &l, taken_back);
    } else {
        match_take_fee(m, &l);
    }
}

void match_take_rest(struct match *m, struct line l, int64_t returned,
                     const struct match_word *inherited)
{
    take_rest(m, l, returned, inherited, NULL);
}

static bool has_amount_of(const struct line *l, const struct match_order *o)
{
    if ((o->cents > 0) == (l->cents > 0)) {
        return false;
    }
    return o->cents == -l->cents || o->cents == -(l->cents + l->payment->charges) ||
           llabs(o->cents) == l->payment->instructed;
}

/* A booked return that an entry may show a second time. */
struct repeated_return {
    const char *ref;                 /* NULL if there is none */
    const struct match_order *order; /* one with its party and amount */
};

static struct repeated_return claim_return_like(struct match *m, const struct line *l,
                                                const struct match_order *o)
{
    struct line back = *l;
    back.cents = -o->cents;
    if ((l->cents > 0) == (o->cents > 0) || l->cents > back.cents) {
        return (struct repeated_return){0};
    }
    return (struct repeated_return){match_claim_twin_return(m, &back, o->who), o};
}

/* `o` is NULL if the entry names no order, and none is left that it could return. */
static struct repeated_return claim_repeated_return(struct match *m, const struct line *l,
                                                    const struct match_order *o)
{
    if (o != NULL) {
        return claim_return_like(m, l, o);
    }
    struct repeated_return found = {0};
    if (!return_is_claimed(l->payment)) {
        return found;
    }
    while (found.ref == NULL && (o = match_next_order(m, NULL, o)) != NULL) {
        const bool fits =
            has_amount_of(l, o) || llabs(o->cents + l->cents) <= RETURN_UNSTATED_CHARGES_CENTS_MAX;
        if (fits && match_payer_holds(m, l->payment, o)) {
            found = claim_return_like(m, l, o);
        }
    }
    return found;
}

bool match_ask_repeated_return(struct match *m, const struct line *l, const struct match_order *o)
{
    if (o != NULL) {
        const struct match_booking *b = o->state == MATCH_BOOKED ? match_booked(m, o->ref) : NULL;
        if (b == NULL || b->undone) {
            return false; /* match_take_return undoes nothing then */
        }
    }
    const struct repeated_return twin = claim_repeated_return(m, l, o);
    if (twin.ref == NULL) {
        return false;
    }
    match_ask_duplicate(m, l, twin.ref,
                        arena_printf(&m->arena, "an equal return of %s is booked already, as %s",
                                     twin.order->who, twin.ref));
    return true;
}

bool match_skip_booked_return(struct match *m, const struct line *l, const struct match_order *o,
                              const struct match_word *skip)
{
    const struct repeated_return twin = claim_repeated_return(m, l, o);
    if (twin.ref == NULL) {
        return false;
    }
    struct line back = *l;
    back.cents = -twin.order->cents;
    const struct match_booking *fee = match_booked(m, match_ref(m, twin.ref, "f", 0));
    match_decide(m, l, NULL);
    if (fee != NULL && back.cents + fee->cents == l->cents) {
        match_count_once(m, l, duplicates_find(m, twin.ref));
    } else {
        match_count_once(m, &back, duplicates_find(m, twin.ref));
        match_take_rest(m, *l, back.cents, skip);
    }
    return true;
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
        if (match_rejected_take(m, l, o)) {
            take_rest(m, *l, -o->cents, NULL, o);
        }
    } else {
        int64_t returned = -b->cents;
        o->return_code = return_code_prefer(return_code_of(l->payment), o->rejection);
        match_undo(m, *l, b)->booking.return_code = o->return_code;
        match_take_rest(m, *l, returned, NULL);
    }
}

/* How likely a return without an id is of an order. */
enum likelihood { IMPOSSIBLE, SHOWN_BEFORE, SHARE_UNSEEN, BOOKED, AWAITED };

/* A rejected order may have been ordered and booked again with the same amount. */
static enum likelihood likelihood_of(const struct match *m, const struct line *l,
                                     const struct match_order *o)
{
    if (!has_amount_of(l, o)) {
        return IMPOSSIBLE;
    }
    const struct match_booking *b = match_booked(m, o->ref);
    if (b != NULL && b->undone) {
        return IMPOSSIBLE;
    }
    if (b != NULL) {
        return o->rejection != NULL ? AWAITED : BOOKED;
    }
    if (!match_rejected_cancels(m, o)) {
        return IMPOSSIBLE;
    }
    if (match_rejected_has(m, o, -o->cents)) {
        return match_rejected_may_repeat(m, l, o) ? SHOWN_BEFORE : IMPOSSIBLE;
    }
    const bool may_be_shown = match_rejected_booked_twin(m, o) != NULL;
    return may_be_shown || match_rejected_has(m, o, o->cents) ? AWAITED : SHARE_UNSEEN;
}

struct match_order *match_find_returned(const struct match *m, const struct line *l,
                                        const char *who)
{
    struct match_order *found = NULL;
    for (struct match_order *o = NULL; (o = match_next_order(m, who, o)) != NULL;) {
        const enum likelihood likelihood = likelihood_of(m, l, o);
        if (likelihood == IMPOSSIBLE || (who == NULL && !match_payer_holds(m, l->payment, o))) {
            continue;
        }
        if (found != NULL && strcmp(found->who, o->who) != 0) {
            return NULL;
        }
        const enum likelihood best = found == NULL ? IMPOSSIBLE : likelihood_of(m, l, found);
        if (likelihood > best || (likelihood == best && o->due > found->due)) {
            found = o;
        }
    }
    return found;
}

/* What the return would be if it is of this order, and how the user says so. */
static const char *describe_choice(struct match *m, const struct line *l,
                                   const struct match_order *o)
{
    char amount[SEPA_AMOUNT_SIZE];
    const char *remark = likelihood_of(m, l, o) == SHOWN_BEFORE
                             ? ", whose take-back another statement has shown"
                             : "";
    return arena_printf(&m->arena, "--assign '%s=%s' for the order of %s%s", l->ref, o->id,
                        sepa_amount(llabs(o->cents), amount), remark);
}

/* Whether the books come out differently, depending on which of the two it is of. */
static bool is_rival(const struct match *m, const struct line *l, const struct match_order *o,
                     const struct match_order *likeliest)
{
    const enum likelihood likelihood = likelihood_of(m, l, o);
    if (likelihood == IMPOSSIBLE) {
        return false;
    }
    if (o->cents != likeliest->cents) {
        return true; /* one fits with the charges, and one without */
    }
    return likelihood == SHOWN_BEFORE && likelihood_of(m, l, likeliest) != SHOWN_BEFORE;
}

bool match_ask_which_returned(struct match *m, const struct line *l,
                              const struct match_order *likeliest)
{
    for (const struct match_order *o = NULL;
         (o = match_next_order(m, likeliest->who, o)) != NULL;) {
        if (is_rival(m, l, o, likeliest)) {
            const char *question =
                arena_printf(&m->arena, "this return fits two orders of %s; give %s, or %s", o->who,
                             describe_choice(m, l, o), describe_choice(m, l, likeliest));
            match_leave(m, l, question)->return_of = o->id;
            return true;
        }
    }
    return false;
}
