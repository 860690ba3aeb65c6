#include "apps/formats/bank/duplicates.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>

#include "apps/formats/bank/equal_rows.h"
#include "apps/formats/bank/mandates.h"
#include "apps/formats/bank/match_payer.h"
#include "apps/formats/bank/match_steps.h"
#include "apps/formats/bank/namesakes.h"
#include "apps/formats/bank/partial_days.h"
#include "apps/formats/bank/payers.h"
#include "apps/formats/bank/returns.h"
#include "base/mem.h"

enum { REUSE_DAYS = 20 }; /* the same reference and amount within them may be the same entry */

/* Where in its opening day a statement begins, judged by the ledger's balance. */
enum start { START_UNKNOWN, START_OF_DAY, START_AFTER_BOOKINGS };

struct search {
    struct match *match;
    struct movement *all; /* those of the ledger first */
    size_t count;
    struct movement **listed;
    size_t listed_count;
    const struct camt_statement *statement, *first;
    enum start start;
    int32_t other_account_day; /* the last with a booking of another account */
    bool value_dated;          /* some movement is */
};

static struct bytes key_of(const char *ref)
{
    size_t size = strcspn(ref, "#");
    while (size > 0 && ref[size - 1] == '@') {
        size--;
    }
    return bytes_of(ref, size);
}

struct movement *duplicates_find(const struct match *m, const char *ref)
{
    return map_get(&m->movements, key_of(ref));
}

/* ---- by reference ---- */

static struct movement *add(struct search *s, const char *ref, int32_t day, const char *who)
{
    struct movement *v = &s->all[s->count++];
    *v = (struct movement){.ref = arena_text(&s->match->arena, bytes_of(ref, strcspn(ref, "#"))),
                           .day = day,
                           .value_dated = ref[key_of(ref).size] == '@',
                           .who = who};
    s->value_dated |= v->value_dated;
    map_put(&s->match->movements, key_of(v->ref), v);
    return v;
}

static bool is_numbered(const char *ref)
{
    const char *mark = strchr(ref, '#');
    return mark != NULL && mark[1 + strspn(mark + 1, "0123456789.")] == '\0';
}

static void add_bookings(struct search *s)
{
    for (size_t i = 0; i < s->match->booking_count; i++) {
        const struct match_booking *b = &s->match->bookings[i];
        struct movement *v = duplicates_find(s->match, b->ref);
        if (v == NULL) {
            v = add(s, b->ref, b->day, NULL);
        }
        if (strchr(b->ref, '#') == NULL) {
            v->who = b->who;
        }
        if (is_numbered(b->ref)) {
            v->part = b;
        }
        v->cents += b->cents;
        v->booked = true;
        v->other_account |= b->account == MATCH_OTHER_ACCOUNT;
        if (v->other_account && b->day > s->other_account_day) {
            s->other_account_day = b->day;
        }
    }
    /* A payment that was taken out keeps its amount, so that other formats are recognized. */
    for (struct movement *v = s->all; v < s->all + s->count; v++) {
        const struct match_booking *b = v->cents == 0 ? match_booked(s->match, v->ref) : NULL;
        if (b != NULL && match_booked(s->match, match_ref(s->match, v->ref, "u", 1)) != NULL) {
            v->cents = b->cents;
        }
    }
    for (size_t i = 0; i < s->match->order_count; i++) {
        const struct match_order *o = &s->match->orders[i];
        struct movement *v = o->state == MATCH_BOOKED ? duplicates_find(s->match, o->ref) : NULL;
        if (v != NULL) {
            v->settled = o;
            if (v->cents == o->cents) {
                v->order = o;
            }
        }
    }
}

static enum start find_start(const struct match *m, const struct camt_statement *s)
{
    int64_t before = m->earlier_cents;
    int64_t during = 0;
    if (!s->has_balances) {
        return START_UNKNOWN;
    }
    for (size_t i = 0; i < m->booking_count; i++) {
        before += m->bookings[i].day < s->opening_day ? m->bookings[i].cents : 0;
        during += m->bookings[i].day == s->opening_day ? m->bookings[i].cents : 0;
    }
    if (s->opening == before) {
        return START_OF_DAY;
    }
    return s->opening == before + during ? START_AFTER_BOOKINGS : START_UNKNOWN;
}

static const char *payer_of(struct match *m, const struct camt_entry *e)
{
    const struct camt_payment *p = &m->camt->payments[e->first];
    const struct match_order *o = map_get(&m->by_id, bytes_text(p->end_to_end));
    if (e->count > 1 || p->fee) {
        return NULL;
    }
    return o != NULL ? o->who : match_payer(m, p).who;
}

static struct bytes stem_of(const struct camt_entry *e)
{
    return bytes_of(e->spare, (size_t)(strrchr(e->spare, '-') - e->spare));
}

static const char *unused_spare(struct match *m, const struct camt_entry *e)
{
    const char *ref = e->spare;
    for (unsigned no = 1; duplicates_find(m, ref) != NULL; no++) {
        ref = arena_printf(&m->arena, "%.*s-%u", (int)stem_of(e).size, e->spare, no);
    }
    return ref;
}

static const struct match_order *order_of(const struct match *m, const struct camt_entry *e)
{
    const char *id = m->camt->payments[e->first].end_to_end;
    return e->count == 1 ? match_find_id(&m->by_id, bytes_text(id)) : NULL;
}

/* Whether an entry that names the order `o` is another payment than `known`. The user may have
 * assigned it to a different order if its own was not open or had another amount. */
static bool orders_differ(const struct match_order *o, const struct movement *known)
{
    return o != NULL && known->order != NULL && o != known->order &&
           (!known->booked || (o->state == MATCH_OPEN && o->cents == known->cents));
}

/* Whether `known` is booked as a return, although the order `o` has not been returned. */
static bool returns_another(struct match *m, const struct match_order *o,
                            const struct movement *known)
{
    if (o == NULL || (o->cents > 0) == (known->cents > 0)) {
        return false;
    }
    const struct match_booking *b = match_booked(m, known->ref);
    const struct match_booking *original = match_booked(m, o->ref);
    const bool corrected = match_booked(m, match_ref(m, known->ref, "u", 1)) != NULL;
    return b != NULL && b->undone && !corrected && (original == NULL || !original->undone);
}

/* The movement with the entry's spare reference, not counting the numbers of other accounts. */
static struct movement *find_numbered(struct match *m, const struct camt_entry *e)
{
    const int stem_size = (int)stem_of(e).size;
    unsigned long no = strtoul(e->spare + stem_size + 1, NULL, 10);
    struct movement *v = NULL;
    for (unsigned long i = 1; i <= no; i++) {
        char ref[2 * CAMT_REF_SIZE];
        (void)snprintf(ref, sizeof ref, "%.*s-%lu", stem_size, e->spare, i);
        v = duplicates_find(m, ref);
        no += v != NULL && v->other_account;
    }
    return v;
}

/* Whether only its mandate tells whose the entry is, and `known` is somebody else's. */
static bool has_other_mandate(struct match *m, const struct camt_entry *e,
                              const struct movement *known)
{
    if (mandates_differ(m, e, known->entry)) {
        return true;
    }
    return known->who != NULL && !mandates_agree(m, e, known) && mandates_name_order(m, e) &&
           payer_of(m, e) == NULL;
}

/* Among the movements that differ from the entry's spare reference only in its number. */
static struct movement *find_by_mandate(const struct search *s, const struct camt_entry *e)
{
    for (unsigned no = 1;; no++) {
        char ref[2 * CAMT_REF_SIZE];
        (void)snprintf(ref, sizeof ref, "%.*s-%u", (int)stem_of(e).size, e->spare, no);
        struct movement *v = duplicates_find(s->match, ref);
        if (v == NULL ||
            (v->statement != s->statement && !v->other_account && mandates_agree(s->match, e, v))) {
            return v;
        }
    }
}

/* Each file numbers its equal entries from 1, so orders may share a spare reference. */
static struct movement *find_spare(const struct search *s, const struct camt_entry *e,
                                   const struct match_order *o)
{
    struct movement *spare = e->day <= s->other_account_day ? find_numbered(s->match, e)
                                                            : duplicates_find(s->match, e->spare);
    if (spare != NULL && has_other_mandate(s->match, e, spare)) {
        struct movement *hers = find_by_mandate(s, e);
        if (hers != NULL) {
            spare = hers;
        }
    }
    if (spare == NULL || spare->order == NULL || spare->order == o) {
        return spare;
    }
    struct movement *own =
        o != NULL && o->state == MATCH_BOOKED ? duplicates_find(s->match, o->ref) : NULL;
    if (own != NULL && own->day == e->day && own->cents == e->cents &&
        own->statement != s->statement) {
        return own;
    }
    return orders_differ(o, spare) || spare->statement == s->statement ? NULL : spare;
}

/* Compares the entry with the movement that has its bank reference. */
static enum namesake compare(struct match *m, const struct camt_entry *e, const struct movement *v,
                             const struct movement *spare)
{
    if (v->entry != NULL) {
        const struct match_order *o = order_of(m, e);
        const struct match_order *its = order_of(m, v->entry);
        return v->entry->day == e->day && v->entry->cents == e->cents &&
                       (o == NULL || its == NULL || o == its)
                   ? NAMESAKE_SAME
                   : NAMESAKE_OTHER;
    }
    if (v->day == e->day) {
        return namesake_compare(m, e, v, spare);
    }
    if (v->other_account || v->cents != e->cents || abs(v->day - e->day) > REUSE_DAYS ||
        namesake_compare(m, e, v, spare) == NAMESAKE_OTHER) {
        return NAMESAKE_OTHER;
    }
    /* A payment that is entered by hand is dated after the bank's day. */
    return v->day > e->day ? NAMESAKE_SAME : NAMESAKE_EQUAL;
}

/* Its amount may have been mistyped when it was entered by hand. */
static bool may_be_mistyped(const struct movement *booked, const struct movement *fresh)
{
    return booked->entry == NULL && !booked->other_account && booked->settled == NULL &&
           booked->day == fresh->day && (booked->cents > 0) == (fresh->cents > 0) &&
           booked->who != NULL && fresh->who != NULL && strcmp(booked->who, fresh->who) == 0;
}

/* `v` has the entry's bank reference, and may be NULL. */
static struct movement *find_or_add(struct search *s, const struct camt_entry *e,
                                    const struct movement *v, struct movement *spare)
{
    struct match *m = s->match;
    const struct match_order *order = order_of(m, e);
    const bool later = s->start == START_AFTER_BOOKINGS && e->day == s->first->opening_day;
    const bool by_spare =
        v != NULL || strcmp(e->ref, e->spare) == 0 || s->statement->format == CAMT_053;
    const bool is_taken = spare != NULL && by_spare &&
                          (spare->statement == s->statement || mandates_differ(m, e, spare->entry));
    /* Ask, because the user may have assigned this very entry to that party. */
    const bool of_another = spare != NULL && by_spare && !is_taken &&
                            (returns_another(m, order, spare) || has_other_mandate(m, e, spare));
    if (spare != NULL && by_spare && !is_taken && !of_another && !(later && spare->booked)) {
        return spare;
    }
    const char *ref = duplicates_find(m, e->ref) == NULL ? e->ref : unused_spare(m, e);
    if (e->value_dated) {
        ref = arena_printf(&m->arena, "%s@", ref);
    }
    struct movement *fresh = add(s, ref, e->day, payer_of(m, e));
    fresh->cents = e->cents;
    fresh->order = order;
    if (of_another) {
        fresh->doubt = spare;
    }
    /* Ask, because a table need not name its account, and a bank may change an IBAN. */
    struct movement *namesake = duplicates_find(m, e->spare);
    if (namesake != NULL && namesake->other_account) {
        fresh->doubt = namesake;
    }
    return fresh;
}

/* Some banks use a reference again; then the spare one counts. */
static struct movement *identify(struct search *s, const struct camt_entry *e)
{
    struct match *m = s->match;
    struct movement *v = strcmp(e->ref, e->spare) == 0 ? NULL : duplicates_find(m, e->ref);
    struct movement *spare = find_spare(s, e, order_of(m, e));
    if (v == NULL) {
        return find_or_add(s, e, NULL, spare);
    }
    const enum namesake likeness = compare(m, e, v, spare);
    if (likeness == NAMESAKE_SAME) {
        return v;
    }
    struct movement *own = find_or_add(s, e, v, spare);
    own->renamed = true;
    own->unlike = likeness == NAMESAKE_OTHER ? v : NULL;
    if (own != spare && own->doubt == NULL &&
        (likeness == NAMESAKE_EQUAL || may_be_mistyped(v, own))) {
        own->doubt = v;
    }
    if (v->day == e->day) {
        v->namesake = own;
    }
    return own;
}

static size_t detail(const struct camt *c, const struct camt_entry *e)
{
    const struct camt_payment *p = &c->payments[e->first];
    return 8 * e->count + (p->iban[0] != '\0') + (p->end_to_end[0] != '\0') +
           (p->batch[0] != '\0') + (p->ordered || return_is_claimed(p) || p->fee) + !p->untyped;
}

/* Adds what the statements show of `from` to `to`. */
static void absorb(struct search *s, struct movement *to, const struct movement *from)
{
    const struct camt *c = s->match->camt;
    struct listing *last = from->listings;
    const bool kept = from->statement->kept; /* then `to` has all its payments, or is new */
    to->repeated |= !kept && (to->booked || to->entry != NULL);
    to->certain |= from->certain;
    if (from->kept_entry != NULL) {
        to->kept_entry = from->kept_entry;
    }
    if (to->entry == NULL) {
        s->listed[s->listed_count++] = to;
        to->statement = from->statement;
    }
    if (to->entry == NULL || (!kept && detail(c, from->entry) > detail(c, to->entry))) {
        to->entry = from->entry;
    }
    while (last->next != NULL) {
        last = last->next;
    }
    last->next = to->listings;
    to->listings = from->listings;
    to->from_start |= from->from_start;
    to->whole_day |= from->whole_day;
    to->explained |= !kept;
}

static void add_statement(struct search *s, const struct camt_statement *statement)
{
    s->statement = s->first = statement;
    while (s->first->previous != NULL) {
        s->first = s->first->previous;
    }
    s->start = find_start(s->match, s->first);
    if (statement->format == CAMT_TABLE && !statement->kept) {
        equal_rows_align(s->match, statement);
    }
    const bool final = statement->format == CAMT_053 || statement->format == CAMT_MT940;
    for (size_t i = statement->first; i < statement->first + statement->count; i++) {
        const struct camt_entry *e = &s->match->camt->entries[i];
        struct movement seen = {
            .entry = e, .kept_entry = statement->kept ? e : NULL, .statement = statement};
        seen.listings = arena_new(&s->match->arena, 1, sizeof *seen.listings);
        seen.listings->first = s->first;
        seen.from_start =
            !statement->partial && (e->day > s->first->opening_day || s->start == START_OF_DAY);
        seen.whole_day = seen.from_start && (final || e->day < statement->closing_day);
        struct movement *v = identify(s, e);
        const bool by_bank_ref = (v->booked || v->entry != NULL) && strcmp(e->ref, e->spare) != 0 &&
                                 duplicates_find(s->match, e->ref) == v;
        /* A day's second statement may date its opening balance the day before. */
        seen.certain =
            by_bank_ref || (statement->has_balances &&
                            (e->day > s->first->opening_day + 1 || s->start == START_OF_DAY));
        absorb(s, v, &seen);
    }
}

/* Without them, a kept entry would pass for a duplicate of an equal one that was booked. */
static void add_peers(struct match *m, const struct camt_statement *kept)
{
    for (size_t i = 0; i < kept->peer_count; i++) {
        struct movement *v = duplicates_find(m, kept->peers[i]);
        if (v != NULL) {
            struct listing *added = arena_new(&m->arena, 1, sizeof *added);
            *added = (struct listing){.first = kept, .next = v->listings};
            v->listings = added;
        }
    }
}

/* ---- by day, amount and payer ---- */

static bool has_bank_ref(const struct movement *v)
{
    return v->entry != NULL && strcmp(v->entry->ref, v->entry->spare) != 0;
}

bool duplicates_possible(const struct movement *a, const struct movement *b)
{
    if (a->unlike == b || b->unlike == a) {
        return false;
    }
    for (const struct listing *x = a->listings; x != NULL; x = x->next) {
        for (const struct listing *y = b->listings; y != NULL; y = y->next) {
            if (x->first == y->first) {
                return false;
            }
        }
    }
    /* Balances outweigh a booking's order, which may have been chosen by party and amount. */
    if (!a->booked && orders_differ(a->order, b) && !(b->booked && a->certain)) {
        return false;
    }
    return !has_bank_ref(a) || !has_bank_ref(b) || a->statement->format != b->statement->format;
}

/* Whether a statement would list both if they were two. */
static bool overlap(const struct match *m, const struct movement *fresh,
                    const struct movement *known)
{
    const struct camt_statement *a = fresh->statement;
    const struct camt_statement *b = known->statement;
    if (partial_days_may_separate(m, fresh, known)) {
        return false;
    }
    if (b == NULL) {
        return fresh->from_start && !known->other_account;
    }
    if (a->has_balances && b->has_balances) {
        return a->opening == b->opening || a->closing == b->closing ||
               (fresh->from_start && known->from_start);
    }
    return fresh->whole_day || known->whole_day || (fresh->from_start && known->from_start);
}

static void redirect(struct match *m, struct match_word *w, const struct movement *to)
{
    w->alias = arena_printf(&m->arena, "%s%s", to->ref, w->ref + strcspn(w->ref, "#"));
}

/* The user's decisions on the duplicate then apply to the movement that remains. */
static void merge(struct search *s, struct movement *fresh, struct movement *known)
{
    struct match *m = s->match;
    for (size_t i = 0; i < m->word_count; i++) {
        struct match_word *w = &m->words[i];
        if (duplicates_find(m, w->ref) == fresh) {
            redirect(m, w, known);
        }
    }
    absorb(s, known, fresh);
    fresh->entry = NULL;
    fresh->listings = NULL; /* or it would be kept as a peer of the movement that it repeats */
}

static bool is_open(const struct match *m, const struct movement *v)
{
    for (size_t i = 0; i < m->word_count; i++) {
        if (m->words[i].distinct && duplicates_find(m, m->words[i].ref) == v) {
            return false;
        }
    }
    return v->entry != NULL;
}

/* Movements of one day and amount. */
struct group {
    struct movement **known, **fresh; /* fresh: first listed by one statement */
    size_t known_count, fresh_count;
};

static void pair_by_payer(struct search *s, struct group *g, struct movement *v)
{
    for (size_t k = 0; k < g->known_count; k++) {
        struct movement *known = g->known[k];
        const bool same_payer = v->who != NULL && known->who != NULL
                                    ? strcmp(known->who, v->who) == 0
                                    : mandates_agree(s->match, v->entry, known);
        if (same_payer && duplicates_possible(v, known)) {
            if (overlap(s->match, v, known) && !returns_another(s->match, v->order, known)) {
                merge(s, v, known);
            } else {
                v->doubt = known;
            }
            g->known[k] = g->known[--g->known_count];
            return;
        }
    }
}

static bool is_waiting(const struct movement *v)
{
    return v->kept_entry != NULL && !v->booked;
}

/* `all_known`: no choice among the remaining entries has to be made. */
static void pair_rest(struct search *s, struct group *g, struct movement *v, bool all_known)
{
    for (size_t k = 0; k < g->known_count; k++) {
        struct movement *known = g->known[k];
        const bool differ = payers_differ(s->match, v, known);
        if (!duplicates_possible(v, known)) {
            continue;
        }
        /* The user was told that a kept entry waits, so day and amount alone must not end that. */
        const bool may_merge =
            (!is_waiting(v) && !is_waiting(known)) || payers_agree(s->match, v, known);
        if (!differ && may_merge && all_known && overlap(s->match, v, known) &&
            !has_other_mandate(s->match, v->entry, known)) {
            merge(s, v, known);
            g->known[k] = g->known[--g->known_count];
            return;
        }
        /* A booking may have been assigned to another party than the entry names. */
        if (!differ || (known->entry == NULL && v->from_start)) {
            v->doubt = known;
        }
    }
}

static void pair(struct search *s, struct group *g)
{
    const struct movement *first = NULL;
    size_t rest = 0;
    size_t missing = 0;
    bool alike = true;
    for (size_t i = 0; i < g->fresh_count; i++) {
        struct movement *v = g->fresh[i];
        if (is_open(s->match, v)) {
            pair_by_payer(s, g, v);
        }
        if (is_open(s->match, v) && v->doubt == NULL) {
            if (rest++ == 0) {
                first = v;
            }
            alike = alike && v->statement->format != CAMT_053 &&
                    bytes_equal(stem_of(v->entry), stem_of(first->entry));
        }
    }
    for (size_t k = 0; k < g->known_count && first != NULL; k++) {
        missing += duplicates_possible(first, g->known[k]);
    }
    for (size_t i = 0; i < g->fresh_count; i++) {
        if (is_open(s->match, g->fresh[i]) && g->fresh[i]->doubt == NULL) {
            pair_rest(s, g, g->fresh[i], alike || rest <= missing);
        }
    }
}

static int by_day_and_amount(const void *left, const void *right)
{
    const struct movement *a = *(struct movement *const *)left;
    const struct movement *b = *(struct movement *const *)right;
    if (a->day != b->day) {
        return a->day < b->day ? -1 : 1;
    }
    if (a->cents != b->cents) {
        return a->cents < b->cents ? -1 : 1;
    }
    return (a > b) - (a < b);
}

static bool in_one_group(const struct movement *a, const struct movement *b)
{
    return a->day == b->day && a->cents == b->cents;
}

/* A booking with a reference such as "cash-17" may not be on any statement. Matching asks about it
 * if party and amount agree. */
static bool is_by_hand(const struct movement *v)
{
    const size_t size = strlen(v->ref);
    size_t digits = 0;
    bool lower = false;
    for (size_t i = 0; i < size; i++) {
        digits += isdigit((unsigned char)v->ref[i]) != 0;
        lower |= v->ref[i] > 'f' && v->ref[i] <= 'z'; /* not hexadecimal */
    }
    return v->entry == NULL && (size < 8 || digits == 0 || lower);
}

static void pair_all(struct search *s)
{
    struct movement **sorted = mem_new(2 * s->count + 1, sizeof(struct movement *));
    for (size_t i = 0; i < s->count; i++) {
        sorted[i] = &s->all[i];
    }
    qsort(sorted, s->count, sizeof(struct movement *), by_day_and_amount);
    for (size_t begin = 0, i = 0; i < s->count;) {
        const struct movement *v = sorted[i];
        struct group g = {.known = sorted + s->count, .fresh = sorted + i};
        if (!in_one_group(v, sorted[begin])) {
            begin = i;
        }
        if (v->booked) {
            i++;
            continue;
        }
        for (size_t k = begin; k < i; k++) {
            if (sorted[k]->booked ? !is_by_hand(sorted[k]) : sorted[k]->entry != NULL) {
                g.known[g.known_count++] = sorted[k];
            }
        }
        for (; i < s->count && in_one_group(v, sorted[i]) && sorted[i]->statement == v->statement;
             i++) {
            g.fresh_count++;
        }
        pair(s, &g);
    }
    free(sorted);
}

/* ---- by value date ---- */

static bool may_be_shifted(const struct match *m, const struct movement *v,
                           const struct movement *known)
{
    if (known->cents != v->cents || known->day == v->day || abs(known->day - v->day) > VALUE_DAYS ||
        payers_differ(m, v, known)) {
        return false;
    }
    return known->entry == NULL
               ? known->value_dated || v->value_dated
               : known->value_dated != v->value_dated && duplicates_possible(v, known);
}

/* Among the bookings, and the payments that the user assigns or splits in this import. */
static void find_shifted(struct search *s, struct movement *v)
{
    if (!s->value_dated) {
        return; /* as in most imports; the search compares every entry with every booking */
    }
    for (size_t i = 0; !v->booked && v->doubt == NULL && s->all[i].booked; i++) {
        v->shifted = may_be_shifted(s->match, v, &s->all[i]);
        v->doubt = v->shifted ? &s->all[i] : NULL;
    }
    for (size_t i = 0; !v->booked && v->doubt == NULL && i < s->match->word_count; i++) {
        const struct match_word *w = &s->match->words[i];
        if (w->alias != NULL && (w->to != NULL || w->share_count > 0)) {
            struct movement *known = duplicates_find(s->match, w->alias);
            v->shifted = may_be_shifted(s->match, v, known);
            v->doubt = v->shifted ? known : NULL;
        }
    }
}

struct movement **duplicates_merge(struct match *m)
{
    const size_t most = m->booking_count + m->camt->entry_count + 1;
    struct search s = {.match = m,
                       .all = arena_new(&m->arena, most, sizeof *s.all),
                       .listed = arena_new(&m->arena, most, sizeof(struct movement *))};
    size_t kept = 0;
    add_bookings(&s);
    for (size_t i = 0; i < m->camt->statement_count; i++) {
        add_statement(&s, &m->camt->statements[i]);
    }
    for (size_t i = camt_read_count(m->camt); i < m->camt->statement_count; i++) {
        add_peers(m, &m->camt->statements[i]);
    }
    for (size_t i = 0; i < m->word_count; i++) {
        const struct movement *v = duplicates_find(m, m->words[i].ref);
        if (v != NULL) {
            redirect(m, &m->words[i], v->entry == NULL && v->namesake != NULL ? v->namesake : v);
        }
    }
    pair_all(&s);
    for (size_t i = 0; i < s.listed_count; i++) {
        if (s.listed[i]->entry != NULL) {
            find_shifted(&s, s.listed[i]);
            s.listed[kept++] = s.listed[i];
        }
    }
    s.listed[kept] = NULL;
    return s.listed;
}
