#include "apps/formats/bank/match_recall.h"

#include <stdlib.h>

#include "base/require.h"

/* REF#r1 and REF#s2 are bookings of the payment REF, and REF#3r1 is one of REF#3. */
static struct bytes payment_ref(const char *ref)
{
    size_t size = strcspn(ref, "#");
    if (ref[size] == '#') {
        const size_t part = strcspn(ref + size + 1, "rs");
        size += part == 0 ? 0 : 1 + part;
    }
    return bytes_of(ref, size);
}

bool match_recall_is_share(const struct match_booking *b)
{
    return strchr(b->ref + payment_ref(b->ref).size, 's') != NULL;
}

/* Two contracts may each have a booking with one reference. Only a statement tells them apart. */
static void add_booking(struct recalled *r, const struct match_booking *b)
{
    const bool joins = r->share_count == 0 || (r->day == b->day && match_recall_is_share(b) &&
                                               match_recall_is_share(r->shares[0]));
    if (!joins || r->share_count == MATCH_SHARES_MAX || b->account == MATCH_OTHER_ACCOUNT) {
        r->unfit = true;
        return;
    }
    r->day = b->day;
    r->cents += b->cents;
    r->shares[r->share_count++] = b;
}

static int latest_first(const void *left, const void *right)
{
    const struct recalled *a = left;
    const struct recalled *b = right;
    return a->day != b->day ? b->day - a->day : strcmp(b->ref, a->ref);
}

static bool is_loose(const struct map *ordered, const struct match_booking *b)
{
    return !b->undone && map_get(ordered, bytes_text(b->ref)) == NULL;
}

struct recalled *match_recall_all(const struct match *m, const struct match_booking *bookings,
                                  size_t booking_count, struct arena *a, size_t *ret_count)
{
    struct map ordered;
    struct map by_ref;
    size_t most = 0;
    size_t count = 0;
    map_init(&ordered, 0, 0);
    map_init(&by_ref, 0, 0);
    for (size_t i = 0; i < m->order_count; i++) {
        if (m->orders[i].state == MATCH_BOOKED) {
            (void)map_put(&ordered, bytes_text(m->orders[i].ref), &m->orders[i]);
        }
    }
    for (size_t i = 0; i < booking_count; i++) {
        most += is_loose(&ordered, &bookings[i]);
    }
    struct recalled *all = arena_new(a, most + 1, sizeof *all);
    for (const struct match_booking *b = bookings; b < bookings + booking_count; b++) {
        if (!is_loose(&ordered, b)) {
            continue;
        }
        struct recalled *r = map_get(&by_ref, payment_ref(b->ref));
        if (r == NULL) {
            r = &all[count++];
            r->ref = arena_text(a, payment_ref(b->ref));
            (void)map_put(&by_ref, bytes_text(r->ref), r);
        }
        add_booking(r, b);
    }
    map_done(&by_ref);
    map_done(&ordered);
    *ret_count = 0;
    for (size_t i = 0; i < count; i++) {
        if (!all[i].unfit && all[i].day >= m->floor) {
            all[(*ret_count)++] = all[i];
        }
    }
    qsort(all, *ret_count, sizeof *all, latest_first);
    return all;
}

static struct line line_of(struct match *m, const struct recalled *r)
{
    static const struct camt_statement NO_STATEMENT = {.partial = true};
    const struct movement *booked = duplicates_find(m, r->ref);
    require(booked != NULL);
    require(booked->booked);
    struct camt_payment *payment = arena_new(&m->arena, 1, sizeof *payment);
    struct camt_entry *entry = arena_new(&m->arena, 1, sizeof *entry);
    struct movement *v = arena_new(&m->arena, 1, sizeof *v);
    payment->cents = r->cents;
    *entry = (struct camt_entry){.day = r->day, .cents = r->cents, .count = 1};
    *v = (struct movement){.ref = booked->ref,
                           .cents = booked->cents,
                           .day = r->day,
                           .booked = true,
                           .recalled = true,
                           .entry = entry,
                           .statement = &NO_STATEMENT};
    return (struct line){
        .payment = payment, .movement = v, .ref = r->ref, .cents = r->cents, .day = r->day};
}

void match_recall_named(struct match *m, void (*take)(struct match *m, struct line *l))
{
    size_t count = 0;
    const struct recalled *all =
        match_recall_all(m, m->bookings, m->booking_count, &m->arena, &count);
    for (size_t i = 0; i < m->word_count; i++) {
        const struct match_word *w = &m->words[i];
        const bool may_name = match_word_changes(w) && w->alias != NULL;
        for (size_t k = 0; k < count && may_name && !w->used; k++) {
            if (strcmp(all[k].ref, w->alias) == 0) {
                struct line l = line_of(m, &all[k]);
                take(m, &l);
            }
        }
    }
}
