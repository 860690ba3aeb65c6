#include "apps/formats/bank/match_twins.h"

#include <stdlib.h>

void match_total_once(struct match *m, const struct line *l, struct movement *same)
{
    if (same->entry != NULL && !same->statement->kept) {
        *(l->movement->entry->cents > 0 ? &m->in_cents : &m->out_cents) -= l->cents;
    }
    same->explained |= !line_is_kept(l);
}

void match_count_once(struct match *m, const struct line *l, struct movement *same)
{
    match_total_once(m, l, same);
    m->there++;
}

void match_ask_duplicate(struct match *m, const struct line *l, const char *of, const char *why)
{
    match_leave(
        m, l,
        arena_printf(&m->arena,
                     "%s; --skip '%s' if it is the same payment, --distinct '%s' if it is another",
                     why, l->ref, l->ref))
        ->duplicate_of = of;
}

struct movement *match_shown_before(const struct match *m, const struct line *l,
                                    const struct match_order *o)
{
    struct movement *v = o->state == MATCH_BOOKED ? duplicates_find(m, o->ref) : NULL;
    return v != NULL && !l->distinct && v->day == l->day && v->cents != l->movement->cents &&
                   duplicates_possible(v, l->movement)
               ? v
               : NULL;
}

static bool is_return_fee(const struct match_booking *b)
{
    const char *marks = strchr(b->ref, '#');
    return marks != NULL && strchr(marks, 'f') != NULL;
}

/* late: it may have been entered by hand, days after the bank booked it. */
static bool may_repeat(const struct match *m, const struct line *l, const struct match_booking *b,
                       bool late)
{
    const struct movement *own = l->movement;
    const struct movement *v = duplicates_find(m, b->ref);
    /* A notification covers no day. A wrong return cannot be undone, so ask about it anyway. */
    const bool shifted = own->entry->value_dated || camt_covers(m->camt, own->statement, b->day) ||
                         (b->undone && own->statement->partial);
    const bool near = abs(b->day - l->day) <= VALUE_DAYS;
    if (l->is_return_fee && is_return_fee(b)) {
        return false; /* many returns cost the same, and their orders tell them apart */
    }
    if (v->entry == NULL) {
        return (near && shifted) || (b->day >= l->day && b->day <= l->day + (late ? LATE_DAYS : 0));
    }
    return (v->statement->format != own->statement->format ||
            v->entry->value_dated != own->entry->value_dated) &&
           duplicates_possible(v, own) &&
           (b->day == l->day || (near && (shifted || v->entry->value_dated)));
}

/* The bookings of one party and amount, by their place among the ledger's and then the steps'. */
struct alike {
    size_t at;
    struct alike *next, *last; /* `last` is set in the first */
};

static const struct match_booking *booking_at(const struct match *m, size_t at)
{
    return at < m->booking_count ? &m->bookings[at] : &m->steps[at - m->booking_count].booking;
}

static struct bytes alike_key(struct match *m, const char *who, int64_t cents)
{
    return bytes_text(arena_printf(&m->arena, "%lld %s", (long long)cents, who));
}

/* Only several statements can show one payment twice. */
static void index_alike(struct match *m)
{
    const size_t end = m->booking_count + (m->camt->statement_count > 1 ? m->step_count : 0);
    for (; m->alike_count < end; m->alike_count++) {
        const struct match_booking *b = booking_at(m, m->alike_count);
        const struct bytes key = alike_key(m, b->who, b->cents);
        struct alike *first = map_get(&m->alike, key);
        struct alike *added = arena_new(&m->arena, 1, sizeof *added);
        *added = (struct alike){.at = m->alike_count, .last = added};
        if (first == NULL) {
            (void)map_put(&m->alike, key, added);
        } else {
            first->last->next = added;
            first->last = added;
        }
    }
}

/* A return is booked as undone. So is a correction, but that runs against its bank entry. */
static bool is_booked_return(const struct match *m, const struct match_booking *b)
{
    return b->undone && (duplicates_find(m, b->ref)->cents > 0) == (b->cents > 0);
}

static const char *claim_twin(struct match *m, const struct line *l, const char *who, bool late,
                              bool is_return)
{
    if (who == NULL || l->distinct) {
        return NULL;
    }
    index_alike(m);
    for (const struct alike *a = map_get(&m->alike, alike_key(m, who, l->cents)); a != NULL;
         a = a->next) {
        const struct match_booking *b = booking_at(m, a->at);
        const size_t key[] = {a->at, l->movement->statement->first};
        const bool is_same_kind = is_return ? is_booked_return(m, b) : !b->undone;
        if (is_same_kind && may_repeat(m, l, b, late) &&
            map_put(&m->twins, bytes_of(key, sizeof key), m) == NULL) {
            return b->ref;
        }
    }
    return NULL;
}

const char *match_claim_twin(struct match *m, const struct line *l, const char *who, bool late)
{
    return claim_twin(m, l, who, late, false);
}

const char *match_claim_twin_return(struct match *m, const struct line *l, const char *who)
{
    return claim_twin(m, l, who, false, true);
}

void match_book_unless_twin(struct match *m, const struct line *l, const char *who, bool late)
{
    const char *twin = match_claim_twin(m, l, who, late);
    if (twin == NULL) {
        match_book(m, l, who);
    } else {
        match_ask_duplicate(
            m, l, twin,
            arena_printf(&m->arena, "the same amount of %s is booked already, as %s", who, twin));
    }
}
