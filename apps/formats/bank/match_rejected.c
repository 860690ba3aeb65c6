#include "apps/formats/bank/match_rejected.h"

#include <stdlib.h>

#include "apps/formats/bank/match_payer.h"
#include "apps/formats/bank/match_twins.h"
#include "apps/formats/bank/returns.h"
#include "base/require.h"

enum side { SHARE, TAKE_BACK, SIDES };

struct rejected_money {
    const struct match_decision *cancelled[SIDES]; /* by an earlier import */
    const struct line *lines[SIDES];               /* of this one */
    const struct take_back_ref *take_back_refs;
    bool expects_take_back;
};

static struct rejected_money *money_of(const struct match *m, const struct match_order *o)
{
    require(o >= m->orders && o < m->orders + m->order_count);
    return &m->rejected_money[o - m->orders];
}

static enum side side_of(const struct match_order *o, int64_t cents)
{
    return (cents > 0) == (o->cents > 0) ? SHARE : TAKE_BACK;
}

static void add_take_back_ref(struct match *m, const struct match_order *o, const char *ref,
                              const struct line *l)
{
    struct rejected_money *r = money_of(m, o);
    struct take_back_ref *added = arena_new(&m->arena, 1, sizeof *added);
    *added = (struct take_back_ref){.ref = ref, .line = l, .next = r->take_back_refs};
    r->take_back_refs = added;
}

const struct take_back_ref *match_rejected_take_back_refs(const struct match *m,
                                                          const struct match_order *o)
{
    return money_of(m, o)->take_back_refs;
}

void match_rejected_index(struct match *m)
{
    m->rejected_money = arena_new(&m->arena, m->order_count + 1, sizeof *m->rejected_money);
    for (size_t i = 0; i < m->decided_count; i++) {
        const struct match_decision *d = &m->decided[i];
        const struct match_order *o =
            d->order == NULL ? NULL : map_get(&m->by_id, bytes_text(d->order));
        if (o == NULL) {
            continue;
        }
        const enum side side = side_of(o, d->cents);
        if (money_of(m, o)->cancelled[side] == NULL) {
            money_of(m, o)->cancelled[side] = d;
        }
        if (side == TAKE_BACK) {
            add_take_back_ref(m, o, d->ref, NULL);
        }
    }
}

static void expect_unnamed(struct match *m, const struct line *l)
{
    for (const struct match_order *o = m->orders; o < m->orders + m->order_count; o++) {
        if (o->state == MATCH_WITHDRAWN && o->rejection != NULL && o->cents == -l->cents &&
            abs(l->day - o->due) <= LATE_DAYS && match_payer_holds(m, l->payment, o)) {
            money_of(m, o)->expects_take_back = true;
        }
    }
}

void match_rejected_expect(struct match *m, const struct line *l, const struct match_order *named)
{
    if (l->day < m->floor || match_booked(m, l->ref) != NULL) {
        return;
    }
    if (named == NULL && return_is_claimed(l->payment)) {
        expect_unnamed(m, l);
    } else if (named != NULL && named->state == MATCH_WITHDRAWN &&
               (named->cents > 0) != (l->cents > 0) && return_is_proven(l->payment, named->cents)) {
        money_of(m, named)->expects_take_back = true;
    }
}

bool match_rejected_has(const struct match *m, const struct match_order *o, int64_t cents)
{
    const struct rejected_money *r = money_of(m, o);
    return r->cancelled[side_of(o, cents)] != NULL || r->lines[side_of(o, cents)] != NULL;
}

bool match_rejected_is_gross(const struct match *m, const struct match_order *o)
{
    return money_of(m, o)->expects_take_back || match_rejected_has(m, o, o->cents) ||
           match_rejected_has(m, o, -o->cents);
}

bool match_rejected_cancels(const struct match *m, const struct match_order *o)
{
    return o->state == MATCH_WITHDRAWN && (o->rejection != NULL || match_rejected_is_gross(m, o));
}

const struct match_order *match_rejected_booked_twin(const struct match *m,
                                                     const struct match_order *o)
{
    for (const struct match_order *twin = NULL;
         (twin = match_next_order(m, o->who, twin)) != NULL;) {
        if (twin->state == MATCH_BOOKED && twin->cents == o->cents && twin->due == o->due) {
            return twin;
        }
    }
    return NULL;
}

struct match_order *match_rejected_order_of(const struct match *m, const struct line *l)
{
    const struct match_decision *d = match_decided(m, l);
    return d == NULL || d->order == NULL ? NULL : map_get(&m->by_id, bytes_text(d->order));
}

bool match_rejected_may_repeat(const struct match *m, const struct line *l,
                               const struct match_order *o)
{
    const enum side side = side_of(o, l->cents);
    const struct match_decision *cancelled = money_of(m, o)->cancelled[side];
    const struct line *first = money_of(m, o)->lines[side];
    if (first == NULL) {
        return cancelled != NULL && abs(cancelled->day - l->day) <= VALUE_DAYS;
    }
    return first->movement != l->movement && abs(first->day - l->day) <= VALUE_DAYS &&
           duplicates_possible(first->movement, l->movement);
}

bool match_rejected_take(struct match *m, const struct line *l, struct match_order *o)
{
    require(o->state == MATCH_WITHDRAWN);
    const enum side side = side_of(o, l->cents);
    require(side == SHARE ? l->cents == o->cents : l->cents <= -o->cents);
    if (match_rejected_has(m, o, l->cents) && !match_rejected_may_repeat(m, l, o)) {
        match_ask(m, l,
                  arena_printf(&m->arena,
                               "the bank has moved the amount of the rejected order %s of %s twice",
                               o->id, o->who),
                  NULL);
        return false;
    }

    struct line *without_fee = arena_new(&m->arena, 1, sizeof *without_fee);
    *without_fee = *l;
    if (side == TAKE_BACK) {
        without_fee->cents = -o->cents;
        add_take_back_ref(m, o, l->ref, without_fee);
    }
    const struct line *first = money_of(m, o)->lines[side];
    if (first == NULL) {
        money_of(m, o)->lines[side] = without_fee;
    } else if (line_is_kept(first) && !line_is_kept(l)) {
        m->cancelled_cents += without_fee->cents; /* the files' totals lack the kept entry */
    } else {
        match_count_once(m, without_fee, duplicates_find(m, first->movement->ref));
    }
    return true;
}

/* ---- a share that is booked already ---- */

static bool is_of_batch(const struct match *m, const struct match_order *o,
                        const struct match_booking *b)
{
    const struct movement *entry = duplicates_find(m, b->ref);
    const struct match_order *end = m->orders + m->order_count;
    for (const struct match_order *other = map_get(&m->by_batch, bytes_text(o->batch));
         other < end && strcmp(other->batch, o->batch) == 0; other++) {
        if (other->state == MATCH_BOOKED && duplicates_find(m, other->ref) == entry) {
            return true;
        }
    }
    /* She may well pay the amount of a rejected order herself, and that is not its share. */
    return b->day == o->due && (o->rejection == NULL || strchr(b->ref, '#') != NULL);
}

static bool is_of_an_order(const struct match *m, const struct match_booking *b)
{
    for (size_t i = 0; i < m->order_count; i++) {
        if (m->orders[i].state == MATCH_BOOKED && strcmp(m->orders[i].ref, b->ref) == 0) {
            return true;
        }
    }
    return false;
}

struct match_booking *match_rejected_booked_share(struct match *m, const struct match_order *o,
                                                  bool confirmed)
{
    struct match_booking *found = match_booked(m, o->ref);
    require(o->state == MATCH_WITHDRAWN);
    if (found != NULL || match_rejected_has(m, o, o->cents)) {
        return found;
    }
    for (size_t i = 0; i < m->booking_count; i++) {
        if (m->bookings[i].cents != o->cents || strcmp(m->bookings[i].who, o->who) != 0) {
            continue;
        }
        struct match_booking *b = match_booked(m, m->bookings[i].ref);
        if (b->undone || is_of_an_order(m, b)) {
            continue;
        }
        if (is_of_batch(m, o, b)) {
            return b;
        }
        if (confirmed && b->day >= o->due && b->day <= o->due + LATE_DAYS) {
            if (found == NULL || b->day < found->day) {
                found = b;
            }
        }
    }
    return found;
}

/* ---- pairs ---- */

static void cancel(struct match *m, const struct line *l, const struct match_order *o,
                   bool is_known)
{
    if (!line_is_kept(l)) {
        m->cancelled_cents += l->cents;
        m->there += is_known;
    }
    if (!is_known && side_of(o, l->cents) == SHARE) {
        match_decide(m, l, o->id);
    }
}

static void leave_alone(struct match *m, const struct line *l, const struct match_order *o)
{
    const struct match_order *twin = match_rejected_booked_twin(m, o);
    if (twin != NULL && side_of(o, l->cents) == TAKE_BACK) {
        const char *question = arena_printf(
            &m->arena,
            "it takes back the rejected order %s of %s, or its replacement for the same day. If "
            "the "
            "replacement came back, give --assign '%s=%s'. If the bank moves the amount a second "
            "time, assign both that entry and this one to %s",
            o->id, o->who, l->ref, twin->id, o->who);
        match_leave(m, l, question)->waits_for = o->id;
        return;
    }
    const char *cause =
        side_of(o, l->cents) == SHARE
            ? arena_printf(
                  &m->arena,
                  "it is the amount of the rejected order %s of %s, which the bank has yet "
                  "to take back; import the statement that has that, too",
                  o->id, o->who)
            : arena_printf(&m->arena,
                           "it takes back the withdrawn order %s of %s, which no statement has "
                           "shown yet; import the one that has it, too",
                           o->id, o->who);
    match_leave(m, l, cause)->waits_for = o->id;
}

/* Under each of its references, because its fee may be booked under any. Until it is cancelled, the
 * first one is kept instead. */
static void remember_take_backs(struct match *m, const struct match_order *o, bool is_pair)
{
    const struct rejected_money *r = money_of(m, o);
    for (const struct take_back_ref *t = r->take_back_refs; t != NULL; t = t->next) {
        if (t->line == NULL || match_rejected_order_of(m, t->line) == o) {
            continue;
        }
        const bool is_first = t->line == r->lines[TAKE_BACK];
        const bool has_booked_fee = match_booked(m, match_ref(m, t->ref, "f", 0)) != NULL;
        if (is_pair || (!is_first && has_booked_fee)) {
            match_decide(m, t->line, o->id);
        }
    }
}

void match_rejected_finish(struct match *m)
{
    for (const struct match_order *o = m->orders; o < m->orders + m->order_count; o++) {
        const struct rejected_money *r = money_of(m, o);
        const bool is_pair =
            match_rejected_has(m, o, o->cents) && match_rejected_has(m, o, -o->cents);
        for (enum side side = SHARE; side < SIDES; side++) {
            if (r->lines[side] != NULL && is_pair) {
                cancel(m, r->lines[side], o, r->cancelled[side] != NULL);
            } else if (r->lines[side] != NULL) {
                leave_alone(m, r->lines[side], o);
            }
        }
        remember_take_backs(m, o, is_pair);
    }
}
