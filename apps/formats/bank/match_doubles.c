#include "apps/formats/bank/match_doubles.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>

#include "apps/formats/bank/match_payer.h"

enum { KEY_SIZE = 256, DATE_DIGITS = 6 };

/* Precedes a reference that the bank used again on another day, for another contract. */
#define REUSED_PREFIX "~~"

/* The bookings in force of one payment, in all contracts. */
struct copy {
    struct match_booking booking;
    bool elsewhere; /* its contract is not part of this import */
    bool listed;    /* of the first: the statements have the payment */
    struct copy *next;
};

const char *match_ledger_ref(const struct match *m, const char *ref)
{
    const bool reused = m->contract_count > 1 && strlen(ref) > sizeof REUSED_PREFIX &&
                        bytes_has_prefix(bytes_text(ref), bytes_text(REUSED_PREFIX));
    return reused ? ref + strlen(REUSED_PREFIX) + 1 : ref;
}

/* The day, the entry and the payment's number in it, without the marks of corrections. */
static struct bytes payment_key(const char *ref, int32_t day, char ret[KEY_SIZE])
{
    const char *mark = strchr(ref, '#');
    const char *number = mark == NULL ? "" : mark + 1;
    (void)snprintf(ret, KEY_SIZE, "%d %.*s %.*s", day, (int)strcspn(ref, "#"), ref,
                   (int)strspn(number, "0123456789."), number);
    return bytes_text(ret);
}

static void add_copy(struct match *m, struct copy copy, const char *ref)
{
    char key[KEY_SIZE];
    struct copy *c = arena_new(&m->arena, 1, sizeof *c);
    *c = copy;
    c->next = map_put(&m->by_payment, payment_key(ref, copy.booking.day, key), c);
}

/* The successor of a paused contract lacks its orders. So that it cannot book their returns and
 * batches once more, those count too, and also as one entry. */
static void add_copies(struct match *m, const struct match_booking *list, size_t count,
                       bool elsewhere)
{
    for (size_t i = count; i-- > 0;) {
        const struct copy copy = {.booking = list[i], .elsewhere = elsewhere};
        const char *ref = list[i].ref;
        const char *mark = strchr(ref, '#');
        if (!list[i].undone || list[i].is_final) {
            add_copy(m, copy, ref);
        }
        if (list[i].is_final && mark != NULL && isdigit((unsigned char)mark[1])) {
            add_copy(m, copy, arena_text(&m->arena, bytes_of(ref, (size_t)(mark - ref))));
        }
    }
}

/* ---- one list of bookings ---- */

static struct bytes entry_key(const struct match *m, const char *who, const char *ref,
                              char ret[KEY_SIZE])
{
    (void)snprintf(ret, KEY_SIZE, "%zu %.*s", match_contract_of(m, who), (int)strcspn(ref, "#"),
                   ref);
    return bytes_text(ret);
}

const char *match_doubles_ref(const struct match *m, const char *who, const char *ref)
{
    char key[KEY_SIZE];
    const char *renamed =
        m->reused.count == 0 ? NULL : map_get(&m->reused, entry_key(m, who, ref, key));
    return renamed == NULL ? ref : renamed;
}

static char *prefixed(struct match *m, const char *who, const char *ref)
{
    return arena_printf(&m->arena, REUSED_PREFIX "%zx%s", match_contract_of(m, who), ref);
}

static const char *distinct_ref(struct match *m, const char *who, const char *ref)
{
    return ref == NULL || match_doubles_ref(m, who, ref) == ref ? ref : prefixed(m, who, ref);
}

static void rename_reused(struct match *m, struct match_booking *list)
{
    char key[KEY_SIZE];
    struct map by_ref;
    map_init(&by_ref, 0, 0);
    for (size_t i = 0; i < m->booking_count; i++) {
        const struct match_booking *first = map_get(&by_ref, bytes_text(list[i].ref));
        if (first == NULL) {
            map_put(&by_ref, bytes_text(list[i].ref), &list[i]);
        } else if (first->day != list[i].day) {
            map_put(&m->reused, entry_key(m, list[i].who, list[i].ref, key),
                    prefixed(m, list[i].who, list[i].ref));
        }
    }
    for (size_t i = 0; i < m->booking_count; i++) {
        list[i].ref = distinct_ref(m, list[i].who, list[i].ref);
    }
    for (size_t i = 0; i < m->order_count; i++) {
        m->orders[i].ref = distinct_ref(m, m->orders[i].who, m->orders[i].ref);
    }
    map_done(&by_ref);
}

/* A booking in force keeps the reference. An undone one stays too, to offset its reversal. */
static size_t drop_repeated(struct match *m, struct match_booking *list)
{
    struct map by_ref;
    size_t count = 0;
    map_init(&by_ref, 0, 0);
    for (size_t i = 0; i < m->booking_count; i++) {
        struct match_booking *b = &list[count];
        *b = list[i];
        struct match_booking *first = map_get(&by_ref, bytes_text(b->ref));
        if (first == NULL || first->undone) {
            map_put(&by_ref, bytes_text(b->ref), b);
        }
        struct match_booking *loser = first == NULL || first->undone ? first : b;
        if (loser != NULL) {
            loser->ref = match_ref(m, loser->ref, "x", (uint32_t)i);
        }
        count += loser == NULL || loser->undone;
    }
    map_done(&by_ref);
    return count;
}

void match_doubles_index(struct match *m)
{
    if (m->contract_count == 1 && m->elsewhere_count == 0) {
        return;
    }
    add_copies(m, m->elsewhere, m->elsewhere_count, true);
    add_copies(m, m->bookings, m->booking_count, false);
    struct match_booking *list = arena_new(&m->arena, m->booking_count + 1, sizeof *list);
    for (size_t i = 0; i < m->booking_count; i++) {
        list[i] = m->bookings[i];
    }
    rename_reused(m, list);
    m->booking_count = drop_repeated(m, list);
    m->bookings = list;
}

/* ---- the copies of a payment ---- */

/* Empty for the only contract of an import. */
static struct bytes contract_of(const struct match *m, const struct copy *c)
{
    const char *who = c->booking.who;
    return bytes_of(who, c->elsewhere || m->contract_count > 1 ? strcspn(who, "/") : 0);
}

static bool same_contract(const struct match *m, const struct copy *a, const struct copy *b)
{
    return bytes_equal(contract_of(m, a), contract_of(m, b));
}

static int64_t contract_total(const struct match *m, const struct copy *all, const struct copy *of)
{
    int64_t cents = 0;
    for (const struct copy *c = all; c != NULL; c = c->next) {
        cents += same_contract(m, c, of) ? c->booking.cents : 0;
    }
    return cents;
}

/* See `spare` in camt.h. */
static bool is_generated(const char *ref)
{
    return strspn(ref, "0123456789") == DATE_DIGITS &&
           (ref[DATE_DIGITS] == 'C' || ref[DATE_DIGITS] == 'D') && strpbrk(ref, "-~") != NULL;
}

/* Another contract may have another bank account, whose entries get the same generated references.
 * If its account is unknown, these count only for money from the same party. `who` may be NULL. */
static bool is_comparable(const struct match *m, const struct copy *c, const char *who)
{
    const struct match_booking *b = &c->booking;
    return !c->elsewhere || !is_generated(b->ref) || b->account == MATCH_THIS_ACCOUNT ||
           (b->account == MATCH_UNKNOWN_ACCOUNT && who != NULL && b->cents > 0 &&
            strcmp(b->who + contract_of(m, c).size + 1, match_bare(m, who)) == 0);
}

/* A contract, other than that of `except`, that has booked all of the payment; or NULL. */
static const struct copy *find_full(const struct match *m, const struct copy *all,
                                    const struct copy *except, int64_t cents, const char *who)
{
    for (const struct copy *c = all; c != NULL; c = c->next) {
        if ((except == NULL || !same_contract(m, c, except)) && is_comparable(m, c, who) &&
            contract_total(m, all, c) == cents) {
            return c;
        }
    }
    return NULL;
}

/* Another contract's booking of an equal debit, such as a fee, that may be of this account. */
static const struct copy *find_debit(const struct match *m, const struct copy *all, int64_t cents)
{
    for (const struct copy *c = all; c != NULL && cents < 0; c = c->next) {
        if (c->elsewhere && c->booking.account != MATCH_OTHER_ACCOUNT &&
            contract_total(m, all, c) == cents) {
            return c;
        }
    }
    return NULL;
}

/* False if the payment is not booked for `who`. */
static bool keep_only(struct match *m, const struct line *l, struct copy *all, const char *who)
{
    const struct copy *kept = all;
    while (kept != NULL && (kept->elsewhere || strcmp(kept->booking.who, who) != 0)) {
        kept = kept->next;
    }
    if (kept == NULL || contract_total(m, all, kept) != l->cents) {
        return false;
    }
    for (struct copy *c = all; c != NULL; c = c->next) {
        if (!c->elsewhere && !same_contract(m, c, kept) && contract_total(m, all, c) == l->cents) {
            struct line undo = *l;
            undo.ref = match_ref(m, c->booking.ref, "d", 0);
            match_undo(m, undo, &c->booking)->surplus = true;
        }
    }
    m->there++;
    return true;
}

static void ask_which(struct match *m, const struct line *l, const char *one, const char *other)
{
    const char *cause = arena_printf(&m->arena, "it is booked twice, for %s and %s", one, other);
    struct match_left *left = match_leave(
        m, l,
        arena_printf(&m->arena,
                     "%s; --assign '%s=...' with the right one of the two undoes the other", cause,
                     l->ref));
    left->cause = cause;
    left->choices[0] = one;
    left->choices[1] = other;
}

static void ask_elsewhere(struct match *m, const struct line *l, const struct copy *c, bool twice)
{
    const char *contract = arena_text(&m->arena, contract_of(m, c));
    const char *cause =
        twice ? arena_printf(&m->arena, "it is booked twice, here and in %s", contract)
              : arena_printf(&m->arena, "the same entry is booked in %s", contract);
    const char *remedy =
        c->booking.is_final
            ? arena_printf(&m->arena, "that contract is paused, so give --skip '%s'", l->ref)
            : arena_printf(&m->arena, "if that contract uses this bank account, add --with %s",
                           contract);
    struct match_left *left = match_leave(
        m, l,
        arena_printf(&m->arena, "%s; %s; if it is another payment, give --distinct '%s'", cause,
                     remedy, l->ref));
    left->cause = cause;
    left->duplicate_of = c->booking.ref;
    left->booked_in = contract;
}

bool match_doubles_take(struct match *m, const struct line *l, const struct match_word *w,
                        const struct match_order *order)
{
    char key[KEY_SIZE];
    struct copy *all =
        map_get(&m->by_payment, payment_key(match_ledger_ref(m, l->ref), l->day, key));
    if (all == NULL) {
        return false;
    }
    all->listed |= !line_is_kept(l);
    const char *to = w == NULL ? NULL : w->to;
    const char *who = to != NULL ? to : match_payer(m, l->payment).who;
    const struct copy *first = find_full(m, all, NULL, l->cents, who);
    if (first == NULL && to == NULL && l->payment->fee && m->fees != NULL) {
        first = find_debit(m, all, l->cents);
    }
    if (first == NULL) {
        return false;
    }
    if (first->elsewhere) {
        const bool skipped = w != NULL ? to == NULL && w->share_count == 0
                                       : l->payment->fee && m->skips_fees && m->fees == NULL;
        if (l->distinct || skipped || order != NULL) {
            return false;
        }
        ask_elsewhere(m, l, first, false);
        return true;
    }
    const struct copy *second = find_full(m, all, first, l->cents, first->booking.who);
    if (second == NULL || (second->elsewhere && l->distinct)) {
        return false;
    }
    if (second->elsewhere) {
        ask_elsewhere(m, l, second, true);
    } else if (to == NULL || !keep_only(m, l, all, to)) {
        ask_which(m, l, first->booking.who, second->booking.who);
    }
    return true;
}

static bool is_share(const struct copy *c)
{
    return strchr(c->booking.ref + strcspn(c->booking.ref, "#"), 's') != NULL;
}

static int by_day_and_ref(const void *left, const void *right)
{
    const struct match_booking *a = &((const struct match_double *)left)->booking;
    const struct match_booking *b = &((const struct match_double *)right)->booking;
    return a->day != b->day ? a->day - b->day : strcmp(a->ref, b->ref);
}

void match_doubles_list(struct match *m)
{
    struct bytes key;
    void *value = NULL;
    m->doubles = arena_new(&m->arena, m->by_payment.count + 1, sizeof *m->doubles);
    for (size_t at = 0; map_next(&m->by_payment, &at, &key, &value);) {
        const struct copy *all = value;
        const struct copy *other =
            find_full(m, all, all, contract_total(m, all, all), all->booking.who);
        if (other == NULL || all->listed || all->elsewhere) {
            continue;
        }
        const bool halves =
            is_share(all) && is_share(other) && strcmp(all->booking.ref, other->booking.ref) != 0;
        if (!halves) {
            m->doubles[m->double_count++] = (struct match_double){all->booking, other->booking.who};
        }
    }
    qsort(m->doubles, m->double_count, sizeof *m->doubles, by_day_and_ref);
}
