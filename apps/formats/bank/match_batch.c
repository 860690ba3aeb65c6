#include "apps/formats/bank/match_batch.h"

#include <stdlib.h>

#include "apps/formats/bank/match_rejected.h"
#include "apps/formats/bank/match_twins.h"
#include "apps/formats/bank/returns.h"
#include "apps/formats/bank/status_match.h"
#include "base/require.h"

enum { SEARCHED_MAX = 16 }; /* withdrawn orders, of which every subset is tried */

struct batch {
    struct match_order *first, *end;
    int64_t all, standing; /* cents; standing: not withdrawn, or revived */
    bool open;             /* some order is open or revived */
    bool rejected;         /* some withdrawn order is, and its share is not known yet */
};

static struct batch batch_at(const struct match *m, struct match_order *first)
{
    struct batch b = {.first = first, .end = first};
    for (; b.end < m->orders + m->order_count && strcmp(b.end->batch, first->batch) == 0; b.end++) {
        b.all += b.end->cents;
        b.standing += match_order_stands(b.end) ? b.end->cents : 0;
        b.open |= b.end->state == MATCH_OPEN || b.end->reports.revived;
        b.rejected |=
            match_rejected_cancels(m, b.end) && !match_rejected_has(m, b.end, b.end->cents);
    }
    return b;
}

struct line match_batch_share(struct match *m, const struct line *l, const struct match_order *o)
{
    struct line one = *l;
    one.ref = match_ref(m, l->ref, strchr(l->ref, '#') == NULL ? "" : ".", o->no);
    one.cents = o->cents;
    return one;
}

/* ---- against the direction of the batch ---- */

/* What an entry can take back of an order. */
enum returnable { NOTHING, TAKEN, BOOKING, SHARE };

static enum returnable returnable(struct match *m, const struct line *l,
                                  const struct match_order *o)
{
    const struct match_booking *original = match_booked(m, o->ref);
    if (match_booked(m, match_batch_share(m, l, o).ref) != NULL) {
        return TAKEN; /* by an interrupted import of this entry */
    }
    if (original != NULL) {
        return original->undone ? NOTHING : BOOKING;
    }
    return match_rejected_cancels(m, o) ? SHARE : NOTHING;
}

/* As in a status report, a code such as AC04 for many orders is about the sender's account, and
 * must not put everybody else on hold. NULL if the entry has no code. */
static const char *reason_for(const struct line *l, const struct batch *b,
                              const struct match_order *o)
{
    const char *code = return_code_of(l->payment);
    if (code != NULL && sepa_final_return(code) != NULL && b->end - b->first > 1) {
        code = STATUS_UNSPECIFIED_REASON;
    }
    return return_code_prefer(o->return_code, return_code_prefer(o->rejection, code));
}

void match_batch_note_reason(struct match *m, const struct line *l, struct match_order *first)
{
    const struct batch b = batch_at(m, first);
    for (struct match_order *o = b.first; o < b.end; o++) {
        if ((o->cents > 0) != (l->cents > 0) && returnable(m, l, o) == TAKEN) {
            o->return_code = reason_for(l, &b, o);
        }
    }
}

static void take_back(struct match *m, const struct line *l, struct match_order *o,
                      const char *code)
{
    struct line one = match_batch_share(m, l, o);
    one.cents = -o->cents;
    switch (returnable(m, l, o)) {
    case NOTHING:
        break;
    case TAKEN:
        m->there++;
        break;
    case BOOKING:
        o->return_code = code;
        match_undo(m, one, match_booked(m, o->ref))->booking.return_code = code;
        break;
    case SHARE:
        match_rejected_take(m, &one, o);
        break;
    }
}

/* It can take back all rejected orders, or all booked ones with or without them. */
static void take_batch_return(struct match *m, const struct line *l, struct batch b, bool confirmed)
{
    const char *name = b.first->batch;
    int64_t cents[SHARE + 1] = {0};
    int64_t rejected_cents = 0;
    for (const struct match_order *o = b.first; o < b.end; o++) {
        const enum returnable kind = returnable(m, l, o);
        cents[kind] += o->cents;
        rejected_cents += kind != NOTHING && o->rejection != NULL ? o->cents : 0;
    }
    const bool only_rejected = l->cents + rejected_cents == 0;
    const int64_t beyond_booked = -l->cents - cents[BOOKING] - cents[TAKEN];
    if (!only_rejected && beyond_booked != 0 && beyond_booked != cents[SHARE]) {
        match_ask(m, l,
                  arena_printf(&m->arena,
                               "it refers to the batch %s, but does not return its booked total",
                               name),
                  NULL);
        return;
    }
    if (!only_rejected && !confirmed && cents[TAKEN] == 0) {
        const char *why = arena_printf(
            &m->arena, "it may return the whole batch %s; if so, give --assign '%s=%s'", name,
            l->ref, name);
        match_leave(m, l, why)->return_of = name;
        return;
    }
    for (struct match_order *o = b.first; o < b.end; o++) {
        if (only_rejected ? o->rejection != NULL
                          : beyond_booked != 0 || returnable(m, l, o) != SHARE) {
            take_back(m, l, o, reason_for(l, &b, o));
        }
    }
}

/* ---- which withdrawn orders an entry includes ---- */

/* Marks the subset of the orders that adds up to `cents`. False unless there is exactly one. */
static bool mark_subset(const struct batch *b, struct match_order *const *orders, size_t count,
                        int64_t cents, bool *included)
{
    uint32_t found = 0;
    require(count <= SEARCHED_MAX);
    for (uint32_t subset = 1; subset < UINT32_C(1) << count; subset++) {
        int64_t sum = 0;
        for (size_t i = 0; i < count; i++) {
            sum += (subset >> i & 1) != 0 ? orders[i]->cents : 0;
        }
        if (sum == cents && found != 0) {
            return false;
        }
        if (sum == cents) {
            found = subset;
        }
    }
    for (size_t i = 0; i < count; i++) {
        included[orders[i] - b->first] = (found >> i & 1) != 0;
    }
    return found != 0;
}

/* A bank may book net what it rejects itself, and gross what another bank rejects later.
 * Returns a flag for each order, or NULL if the amount does not tell. */
static const bool *find_included(struct match *m, const struct line *l, const struct batch *b)
{
    bool *included = arena_new(&m->arena, (size_t)(b->end - b->first), sizeof *included);
    struct match_order *unknown[SEARCHED_MAX];
    size_t unknown_count = 0;
    int64_t rest = l->cents;
    for (struct match_order *o = b->first; o < b->end; o++) {
        bool *in = &included[o - b->first];
        *in =
            match_order_stands(o) || l->cents == b->all ||
            (l->cents != b->standing && (match_rejected_is_gross(m, o) ||
                                         match_booked(m, match_batch_share(m, l, o).ref) != NULL));
        rest -= *in ? o->cents : 0;
        if (!*in && o->rejection != NULL && unknown_count++ < SEARCHED_MAX) {
            unknown[unknown_count - 1] = o;
        }
    }
    const bool adds_up = rest == 0 || (unknown_count <= SEARCHED_MAX &&
                                       mark_subset(b, unknown, unknown_count, rest, included));
    return adds_up ? included : NULL;
}

/* ---- in the direction of the batch ---- */

static struct bytes entry_ref(const char *ref)
{
    return bytes_of(ref, strcspn(ref, "#"));
}

/* The user can decide on the share of a rejected order, which is reported by itself. */
static void take_share(struct match *m, const struct line *one, struct match_order *o)
{
    const struct match_word *w = match_rejected_cancels(m, o) ? match_word_on(m, one) : NULL;
    if (w != NULL && w->share_count > 0) {
        (void)match_take_change(m, one, w);
    } else if (w != NULL && w->to == NULL && !w->distinct) {
        match_skip(m, one);
    } else if (w != NULL && w->to != NULL && map_get(&m->by_id, bytes_text(w->to)) == NULL &&
               map_get(&m->by_batch, bytes_text(w->to)) == NULL) {
        match_book(m, one, w->to)->withdrawn = strcmp(w->to, o->who) == 0 ? o : NULL;
    } else {
        match_carry_out(m, one, o);
    }
}

/* A withdrawn order has no link to its booking. */
static void take_booked_share(struct match *m, const struct line *one, struct match_order *o)
{
    if (o->state == MATCH_WITHDRAWN) {
        o->ref = one->ref;
        (void)match_word_on(m, one); /* the command that assigned it may be repeated */
    }
}

static void take_batch(struct match *m, const struct line *l, struct batch b, bool again)
{
    char amount[SEPA_AMOUNT_SIZE];
    const char *name = b.first->batch;
    const bool *included = find_included(m, l, &b);
    if (included == NULL) {
        match_leave(m, l,
                    arena_printf(&m->arena,
                                 "the batch %s was over %s; withdraw what the bank refused of it "
                                 "(bank withdraw) and import again, or import its status report",
                                 name, sepa_amount(b.standing, amount)));
        return;
    }
    for (const struct match_order *o = b.first; o < b.end && !again; o++) {
        if (o->state == MATCH_BOOKED && !bytes_equal(entry_ref(o->ref), entry_ref(l->ref)) &&
            match_shown_before(m, l, o) == NULL) {
            match_leave(m, l,
                        arena_printf(&m->arena,
                                     "the batch %s is booked already, as %s; if its file was sent "
                                     "twice, --assign '%s=%s' books it again",
                                     name, o->ref, l->ref, name));
            return;
        }
    }
    for (struct match_order *o = b.first; o < b.end; o++) {
        const struct line one = match_batch_share(m, l, o);
        const struct match_booking *booked = match_booked(m, one.ref);
        if (booked != NULL && o->state == MATCH_OPEN && booked->cents != o->cents) {
            match_leave(m, &one,
                        "this reference is booked with another amount; compare with the bank");
        } else if (booked != NULL || (o->state == MATCH_WITHDRAWN &&
                                      match_booked(m, match_ref(m, one.ref, "s", 1)) != NULL)) {
            m->there++;
            take_booked_share(m, &one, o);
        } else if (!again && match_shown_before(m, l, o) != NULL) {
            match_count_once(m, &one, match_shown_before(m, l, o));
        } else if (included[o - b.first]) {
            take_share(m, &one, o);
        }
    }
}

void match_batch_take(struct match *m, const struct line *l, struct match_order *first,
                      bool confirmed)
{
    const struct batch b = batch_at(m, first);
    if ((l->cents > 0) != (b.all > 0)) {
        take_batch_return(m, l, b, confirmed);
    } else {
        take_batch(m, l, b, confirmed);
    }
}

/* Whether an earlier import has taken this entry as the batch, without booking all of it. */
static bool was_taken(struct match *m, const struct line *l, const struct batch *b)
{
    for (const struct match_order *o = b->first; o < b->end; o++) {
        const struct line one = match_batch_share(m, l, o);
        const bool booked = o->state == MATCH_BOOKED && strcmp(o->ref, one.ref) == 0;
        if (booked || match_rejected_order_of(m, &one) == o) {
            return true;
        }
    }
    return false;
}

struct match_order *match_batch_find(struct match *m, const struct line *l, bool *ret_certain)
{
    struct match_order *found = NULL;
    size_t count = 0;
    *ret_certain = false;
    for (size_t at = 0; at < m->order_count;) {
        struct match_order *o = &m->orders[at];
        const struct batch b = batch_at(m, o);
        const bool may_be_gross = b.standing != b.all && (l->cents > 0) == (b.all > 0) &&
                                  llabs(l->cents) > llabs(b.standing) &&
                                  llabs(l->cents) <= llabs(b.all);
        at += (size_t)(b.end - o);
        if (abs(l->day - o->due) > LATE_DAYS && !l->movement->booked) {
            continue;
        }
        if (may_be_gross && was_taken(m, l, &b)) {
            *ret_certain = true;
            return o;
        }
        const bool fits = b.open && b.standing == l->cents;
        const bool fits_gross = may_be_gross && b.rejected && (b.open || b.standing == 0) &&
                                find_included(m, l, &b) != NULL;
        if ((fits || fits_gross) && abs(l->day - o->due) <= LATE_DAYS) {
            found = o;
            count++;
        }
    }
    return count == 1 ? found : NULL;
}
