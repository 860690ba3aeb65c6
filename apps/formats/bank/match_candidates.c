#include "apps/formats/bank/match_candidates.h"

#include <stdlib.h>

#include "apps/formats/bank/match_payer.h"
#include "apps/formats/bank/match_twins.h"
#include "rules/model/civil.h"

enum { NAMED_MAX = 5 };

enum likelihood { IMPOSSIBLE, SAME_DAYS, HOLDER_UNLISTED, SAME_HOLDER };

static enum likelihood likelihood_of(const struct match *m, const struct line *l,
                                     const struct match_order *o)
{
    if (o->state != MATCH_OPEN || o->cents != l->cents) {
        return IMPOSSIBLE;
    }
    if (match_payer_holds(m, l->payment, o)) {
        return SAME_HOLDER;
    }
    if (!match_payer_lists_holder(m, o)) {
        return HOLDER_UNLISTED;
    }
    /* Her account or mandate may have changed since the order. */
    return abs(l->day - o->due) <= LATE_DAYS ? SAME_DAYS : IMPOSSIBLE;
}

static bool is_nearer(int32_t day, const struct match_order *o, const struct match_order *than)
{
    return than == NULL || abs(day - o->due) < abs(day - than->due);
}

/* Keeps `named` sorted by the distance from that day. */
static void insert(const struct match_order *named[NAMED_MAX], const struct match_order *o,
                   int32_t day)
{
    size_t at = NAMED_MAX;
    for (; at > 0 && is_nearer(day, o, named[at - 1]); at--) {
        if (at < NAMED_MAX) {
            named[at] = named[at - 1];
        }
    }
    if (at < NAMED_MAX) {
        named[at] = o;
    }
}

/* `who` NULL: the payment's account tells whose it is. */
static const struct match_order *find_withdrawn_transfer(const struct match *m,
                                                         const struct line *l, const char *who)
{
    const struct match_order *found = NULL;
    for (const struct match_order *o = NULL;
         l->cents < 0 && (o = match_next_order(m, who, o)) != NULL;) {
        if (o->state == MATCH_WITHDRAWN && o->cents == l->cents &&
            abs(l->day - o->due) <= LATE_DAYS && is_nearer(l->day, o, found) &&
            (who != NULL || match_payer_holds(m, l->payment, o))) {
            found = o;
        }
    }
    return found;
}

void match_candidates_book(struct match *m, const struct line *l, const char *who,
                           const struct match_order *named)
{
    const bool is_hers =
        named != NULL && l->cents < 0 && named->cents == l->cents && strcmp(named->who, who) == 0;
    const struct match_order *o = is_hers ? named : find_withdrawn_transfer(m, l, who);
    struct match_step *s = match_book(m, l, who);
    s->withdrawn = o != NULL && o->state == MATCH_WITHDRAWN ? o : NULL;
    s->repeats = o != NULL && o->state == MATCH_BOOKED ? o : NULL;
}

static bool ask_about_withdrawn(struct match *m, const struct line *l)
{
    const struct match_order *o = find_withdrawn_transfer(m, l, NULL);
    if (o != NULL) {
        const char *cause =
            arena_printf(&m->arena, "it has the amount and account of the withdrawn order %s of %s",
                         o->id, o->who);
        match_ask(m, l, cause, NULL)->withdrawn = o->id;
    }
    return o != NULL;
}

void match_candidates_ask_duplicate(struct match *m, const struct line *l, const char *of,
                                    const char *why)
{
    const struct match_order *o =
        l->payment->end_to_end[0] == '\0' ? find_withdrawn_transfer(m, l, NULL) : NULL;
    if (o == NULL) {
        match_ask_duplicate(m, l, of, why);
        return;
    }
    const char *advice = arena_printf(
        &m->arena, "%s; --skip '%s' if it is the same payment, --assign '%s=%s' if it is another",
        why, l->ref, l->ref, o->who);
    match_leave(m, l, advice)->duplicate_of = of;
}

bool match_candidates_ask(struct match *m, const struct line *l)
{
    if (ask_about_withdrawn(m, l)) {
        return true;
    }
    const struct match_order *named[NAMED_MAX] = {NULL};
    enum likelihood best = IMPOSSIBLE;
    size_t count = 0;
    for (const struct match_order *o = m->orders; o < m->orders + m->order_count; o++) {
        const enum likelihood own = likelihood_of(m, l, o);
        if (own > best) {
            best = own;
            count = 0;
            memset((void *)named, 0, sizeof named);
        }
        if (own == best && own != IMPOSSIBLE) {
            insert(named, o, l->day);
            count++;
        }
    }
    if (count == 0) {
        return false;
    }
    const char *list = "";
    for (size_t i = 0; i < NAMED_MAX && named[i] != NULL; i++) {
        char due[CIVIL_DATE_TEXT_MAX];
        civil_day_print(named[i]->due, due);
        list = arena_printf(&m->arena, "%s%s%s (%s, %s)", list, i == 0 ? "" : ", ", named[i]->id,
                            named[i]->who, due);
    }
    const char *cause = arena_printf(&m->arena, "it has the amount of an open order: %s%s", list,
                                     count > NAMED_MAX ? ", ..." : "");
    const char *advice =
        arena_printf(&m->arena, "%s; if it is that order, give --assign '%s=%s'; otherwise", cause,
                     l->ref, count == 1 ? named[0]->id : "ORDER");
    struct match_left *left = match_leave(
        m, l,
        arena_printf(&m->arena, "%s --assign '%s=WHO' books it, --skip '%s' does not%s%s", advice,
                     l->ref, l->ref, m->own_hint == NULL ? "" : "; ",
                     m->own_hint == NULL ? "" : m->own_hint));
    left->cause = cause;
    left->debit_of = l->cents > 0 ? named[0]->id : NULL;
    return true;
}

bool match_candidates_ask_return(struct match *m, const struct line *l)
{
    const struct match_order *o = match_find_named(&m->by_id, "", l->payment->text);
    if (o == NULL || o->due < m->latest_floor || (o->cents > 0) == (l->cents > 0)) {
        return false;
    }
    /* A payee may repay a part, and quote the order. Its whole amount may as well be a return. */
    if (l->cents > 0 && l->cents != -o->cents && match_payer_now(m, l->payment).who != NULL) {
        return false;
    }
    const char *why = arena_printf(&m->arena,
                                   "its text quotes the order %s of %s; if the bank has returned "
                                   "that, give --assign '%s=%s'; otherwise --assign '%s=WHO' books "
                                   "it, --skip '%s' does not",
                                   o->id, o->who, l->ref, o->id, l->ref, l->ref);
    match_leave(m, l, why)->return_of = o->id;
    return true;
}

static const struct match_order *find_open_transfer(const struct match *m, const char *who)
{
    const struct match_order *found = NULL;
    for (const struct match_order *o = NULL; (o = match_next_order(m, who, o)) != NULL;) {
        if (o->state == MATCH_OPEN && o->cents < 0 && (found == NULL || o->due > found->due)) {
            found = o;
        }
    }
    return found;
}

void match_candidates_mark(struct match *m)
{
    for (size_t i = 0; i < m->step_count; i++) {
        struct match_step *s = &m->steps[i];
        if (match_step_is_withdrawn_transfer(s)) {
            s->replacement = find_open_transfer(m, s->booking.who);
        }
        const bool is_assigned = s->assigned_as != NULL;
        const bool is_whole_entry = strchr(s->booking.ref, '#') == NULL;
        if (!(is_assigned || is_whole_entry) || s->batch != NULL || s->of != NULL ||
            s->withdrawn != NULL) {
            continue;
        }
        for (const struct match_order *o = NULL;
             (o = match_next_order(m, s->booking.who, o)) != NULL;) {
            if (o->state == MATCH_OPEN && o->cents == s->booking.cents &&
                (is_assigned || o->due <= s->booking.day) &&
                is_nearer(s->booking.day, o, s->like_order)) {
                s->like_order = o;
            }
        }
    }
}
