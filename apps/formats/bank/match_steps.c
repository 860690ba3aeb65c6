#include "apps/formats/bank/match_steps.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>

#include "apps/formats/bank/match_rejected.h"
#include "apps/formats/bank/returns.h"
#include "base/mem.h"
#include "base/require.h"

enum {
    GROWTH = 256,
    KEY_SIZE = 128,
    CORRECTIONS_MAX = 99, /* and shares of one payment; its reference has room for two digits */
};

const char *match_ref(struct match *m, const char *ref, const char *mark, uint32_t no)
{
    return arena_printf(&m->arena, "%s%s%s%.0u", ref, strchr(ref, '#') == NULL ? "#" : "", mark,
                        no);
}

size_t match_contract_of(const struct match *m, const char *who)
{
    const struct bytes name = bytes_of(who, strcspn(who, "/"));
    size_t i = 0;
    while (m->contract_count > 1 && !bytes_equal(name, bytes_text(m->contracts[i].name))) {
        i++;
        require(i < m->contract_count);
    }
    return i;
}

const char *match_bare(const struct match *m, const char *who)
{
    const char *slash = m->contract_count > 1 ? strchr(who, '/') : NULL;
    return slash == NULL ? who : slash + 1;
}

void match_index_orders(struct match_order *orders, size_t count, struct map *by_id,
                        struct map *by_batch)
{
    for (struct match_order *o = orders; o < orders + count; o++) {
        map_put(by_id, bytes_text(o->id), o);
        if (map_get(by_batch, bytes_text(o->batch)) == NULL) {
            map_put(by_batch, bytes_text(o->batch), o);
        }
    }
}

void match_index_who(struct match *m)
{
    m->next_of_who =
        (struct match_order **)arena_new(&m->arena, m->order_count + 1, sizeof *m->next_of_who);
    for (size_t i = m->order_count; i-- > 0;) {
        m->next_of_who[i] = map_put(&m->by_who, bytes_text(m->orders[i].who), &m->orders[i]);
    }
}

struct match_order *match_next_order(const struct match *m, const char *who,
                                     const struct match_order *after)
{
    if (who != NULL) {
        return after == NULL ? map_get(&m->by_who, bytes_text(who))
                             : m->next_of_who[after - m->orders];
    }
    const size_t next = after == NULL ? 0 : (size_t)(after - m->orders) + 1;
    return next < m->order_count ? &m->orders[next] : NULL;
}

struct match_order *match_find_id(const struct map *in, struct bytes id)
{
    char capitals[SEPA_ID_SIZE];
    struct match_order *o = map_get(in, id);
    for (size_t i = 0; i < id.size && id.size < sizeof capitals; i++) {
        capitals[i] = (char)toupper(id.data[i]);
    }
    return o != NULL || id.size >= sizeof capitals ? o : map_get(in, bytes_of(capitals, id.size));
}

struct match_order *match_find_named(const struct map *in, const char *id, const char *text)
{
    struct match_order *o = match_find_id(in, bytes_text(id));
    for (const char *at = text; o == NULL && *at != '\0'; at += *at != '\0') {
        struct bytes word = bytes_of(at, strcspn(at, " /+:,;"));
        o = match_find_id(in, word);
        at += word.size;
    }
    return o;
}

struct match_booking *match_booked(const struct match *m, const char *ref)
{
    return ref == NULL ? NULL : map_get(&m->by_ref, bytes_text(ref));
}

void match_remember(struct match *m, const struct match_booking *b)
{
    struct match_booking *copy = arena_new(&m->arena, 1, sizeof *copy);
    *copy = *b;
    map_put(&m->by_ref, bytes_text(b->ref), copy);
}

struct match_step *match_book(struct match *m, const struct line *l, const char *who)
{
    if (m->step_count % GROWTH == 0) {
        m->steps = mem_resize(m->steps, m->step_count + GROWTH, sizeof *m->steps);
    }
    struct match_step *s = &m->steps[m->step_count++];
    *s = (struct match_step){
        .booking = {.ref = l->ref, .who = who, .cents = l->cents, .day = l->day},
        .kept = line_is_kept(l),
        .payment = l->payment,
        .movement = l->movement};
    match_remember(m, &s->booking);
    map_put(&m->credited, bytes_text(who), m);
    return s;
}

struct match_left *match_leave(struct match *m, const struct line *l, const char *why)
{
    if (m->left_count % GROWTH == 0) {
        m->left = mem_resize(m->left, m->left_count + GROWTH, sizeof *m->left);
    }
    m->left[m->left_count++] =
        (struct match_left){.booking = {.ref = l->ref, .cents = l->cents, .day = l->day},
                            .payment = l->payment,
                            .movement = l->movement,
                            .kept = line_is_kept(l),
                            .why = why};
    return &m->left[m->left_count - 1];
}

struct match_left *match_ask(struct match *m, const struct line *l, const char *cause,
                             const char *hint)
{
    const char *why =
        arena_printf(&m->arena, "%s; --assign '%s=WHO' books it, --skip '%s' does not%s%s", cause,
                     l->ref, l->ref, hint == NULL ? "" : "; ", hint == NULL ? "" : hint);
    struct match_left *left = match_leave(m, l, why);
    left->cause = arena_text(&m->arena, bytes_text(cause));
    return left;
}

struct match_step *match_undo(struct match *m, struct line l, struct match_booking *b)
{
    require(!b->undone);
    l.cents = -b->cents;
    b->undone = true;
    struct match_step *s = match_book(m, &l, b->who);
    s->of = b->ref;
    s->booking.undone = true;
    match_booked(m, l.ref)->undone = true;
    return s;
}

/* An order that was withdrawn and carried out all the same is money like any other. */
void match_carry_out(struct match *m, const struct line *l, struct match_order *o)
{
    if (match_rejected_cancels(m, o)) {
        match_rejected_take(m, l, o);
        return;
    }
    struct match_step *s = match_book(m, l, o->who);
    if (o->state == MATCH_OPEN) {
        s->batch = o->batch;
        s->part = o->part != NULL ? o->part : o->batch;
        o->state = MATCH_BOOKED;
        o->ref = l->ref;
    } else if (o->state == MATCH_WITHDRAWN) {
        s->withdrawn = o;
        o->ref = l->ref;
    } else {
        s->repeats = o;
    }
}

/* ---- decisions ---- */

/* Banks use references again, but hardly on one day. */
static struct bytes decision_key(const char *ref, int32_t day, char ret[KEY_SIZE])
{
    (void)snprintf(ret, KEY_SIZE, "%d %s", day, ref);
    return bytes_text(ret);
}

void match_index_decisions(struct match *m)
{
    char key[KEY_SIZE];
    for (size_t i = 0; i < m->decided_count; i++) {
        struct match_decision *d = arena_new(&m->arena, 1, sizeof *d);
        *d = m->decided[i];
        map_put(&m->by_decision, decision_key(d->ref, d->day, key), d);
        /* Its statement need not be given again when a command is repeated. */
        for (struct match_word *w = m->words; w != NULL && w < m->words + m->word_count; w++) {
            w->used |= d->order == NULL && w->to == NULL && w->share_count == 0 && !w->undo &&
                       !w->distinct && strcmp(w->ref, d->ref) == 0;
        }
    }
}

const struct match_decision *match_decided(const struct match *m, const struct line *l)
{
    char key[KEY_SIZE];
    const struct match_decision *d =
        m->decided_count == 0 ? NULL : map_get(&m->by_decision, decision_key(l->ref, l->day, key));
    if (d == NULL && l->movement->renamed) { /* perhaps only since the decision */
        char ref[KEY_SIZE / 2];
        (void)snprintf(ref, sizeof ref, "%s%s", l->movement->entry->ref,
                       l->ref + strcspn(l->ref, "@#"));
        d = map_get(&m->by_decision, decision_key(ref, l->day, key));
    }
    /* A take-back is cancelled without its fee. */
    return d != NULL && (d->cents == l->cents || d->order != NULL) ? d : NULL;
}

void match_decide(struct match *m, const struct line *l, const char *order)
{
    if (order == NULL && match_decided(m, l) != NULL) {
        return;
    }
    if (m->decision_count % GROWTH == 0) {
        m->decisions = mem_resize(m->decisions, m->decision_count + GROWTH, sizeof *m->decisions);
    }
    m->decisions[m->decision_count++] = (struct match_decision){l->ref, order, l->cents, l->day};
}

const struct match_word *match_word_on(const struct match *m, const struct line *l)
{
    static const struct match_word SKIPPED = {.ref = "", .remembered = true};
    const struct match_decision *d = match_decided(m, l);
    const struct match_word *found = d != NULL && d->order == NULL ? &SKIPPED : NULL;
    for (size_t i = 0; i < m->word_count; i++) {
        if (strcmp(m->words[i].alias != NULL ? m->words[i].alias : m->words[i].ref, l->ref) == 0) {
            m->words[i].used = true;
            found = &m->words[i];
        }
    }
    return found;
}

/* Nothing on the command line explains why such a payment is not booked. */
static void note_if_skipped_earlier(struct match *m, const struct line *l)
{
    const struct match_word *w = match_word_on(m, l);
    if ((w != NULL && !w->remembered) || l->movement->recalled) {
        return;
    }
    const size_t count = m->skipped_earlier_count++;
    if (count % GROWTH == 0) {
        m->skipped_earlier =
            mem_resize(m->skipped_earlier, count + GROWTH, sizeof *m->skipped_earlier);
    }
    m->skipped_earlier[count] =
        (struct match_booking){.ref = l->ref, .cents = l->cents, .day = l->day};
}

void match_skip(struct match *m, const struct line *l)
{
    note_if_skipped_earlier(m, l);
    m->skipped_cents += l->cents;
    match_decide(m, l, NULL);
}

/* ---- corrections ---- */

static struct match_booking *last_correction(struct match *m, const char *ref, uint32_t *ret_next)
{
    struct match_booking *b = match_booked(m, ref);
    uint32_t no = 1;
    for (; match_booked(m, match_ref(m, ref, "r", no)) != NULL; no++) {
        b = match_booked(m, match_ref(m, ref, "r", no));
    }
    *ret_next = no;
    return b;
}

const struct match_booking *match_current(struct match *m, const char *ref)
{
    uint32_t next = 0;
    return last_correction(m, ref, &next);
}

void match_correct(struct match *m, struct line l, const char *to)
{
    const char *ref = l.ref;
    uint32_t no = 0;
    struct match_booking *b = last_correction(m, ref, &no);
    if (strcmp(b->who, to) == 0) {
        m->there++;
    } else if (b->undone || no > CORRECTIONS_MAX) {
        match_refuse_change(m, &l,
                            "it is a return, or was returned: that cannot go to another party");
    } else {
        l.ref = match_ref(m, ref, "u", no);
        match_undo(m, l, b)->with_next = true;
        l.ref = match_ref(m, ref, "r", no);
        match_book(m, &l, to);
    }
}

/* ---- splits ---- */

/* The bookings of a payment that are in force. */
struct standing {
    struct match_booking *bookings[CORRECTIONS_MAX + 1];
    const char *undo_refs[CORRECTIONS_MAX + 1];
    size_t count;
    int64_t cents;
    uint32_t last_share, next_correction;
    bool booked;
    bool removed; /* the user has taken it out */
};

static void add_standing(struct standing *s, struct match_booking *b, const char *undo_ref)
{
    s->booked |= b != NULL;
    if (b != NULL && !b->undone) {
        s->bookings[s->count] = b;
        s->undo_refs[s->count++] = undo_ref;
        s->cents += b->cents;
    }
}

static void find_standing(struct match *m, const struct line *l, struct standing *s)
{
    const char *ref = l->ref;
    struct match_booking *b = last_correction(m, ref, &s->next_correction);
    const char *undo_ref = match_ref(m, ref, "u", s->next_correction);
    add_standing(s, b, undo_ref);
    for (uint32_t no = 1;
         no <= CORRECTIONS_MAX && (b = match_booked(m, match_ref(m, ref, "s", no))) != NULL; no++) {
        undo_ref = match_ref(m, ref, "v", no);
        add_standing(s, b, undo_ref);
        s->last_share = no;
    }
    s->removed = s->count == 0 && match_booked(m, undo_ref) != NULL;
    s->booked |= l->whole || (l->movement->booked && l->movement->entry->count == 1 &&
                              strchr(ref, '#') == NULL);
}

void match_refuse_change(struct match *m, const struct line *l, const char *why)
{
    struct standing s = {.count = 0};
    find_standing(m, l, &s);
    const struct match_booking *first = match_booked(m, l->ref);
    const bool is_in_full =
        l->whole || s.cents == l->cents || (first != NULL && first->cents == l->cents);
    match_leave(m, l, why)->is_settled = s.removed || (s.booked && is_in_full);
    if (s.removed) {
        m->skipped_cents += l->cents;
    }
}

/* The order that the payment has carried out, at first or by a correction; or NULL. */
static const struct match_order *settled_order(const struct match *m, const struct line *l,
                                               const struct standing *s)
{
    for (const struct match_order *o = m->orders; o < m->orders + m->order_count; o++) {
        if (o->state == MATCH_BOOKED &&
            (strcmp(o->ref, l->ref) == 0 ||
             (s->count == 1 && strcmp(o->ref, s->bookings[0]->ref) == 0))) {
            return o;
        }
    }
    return NULL;
}

/* Its order would stay booked, and a return could no longer be matched. */
static bool settles_order(const struct match *m, const struct line *l, const struct standing *s)
{
    return map_get(&m->by_id, bytes_text(l->payment->end_to_end)) != NULL ||
           settled_order(m, l, s) != NULL;
}

/* The caller books the payment again, in the same request. */
static void undo_standing(struct match *m, const struct line *l, const struct standing *s)
{
    struct line one = *l;
    for (size_t k = 0; k < s->count; k++) {
        one.ref = s->undo_refs[k];
        match_undo(m, one, s->bookings[k])->with_next = true;
    }
}

static void match_split(struct match *m, const struct line *l, const struct match_share *shares,
                        size_t count)
{
    struct standing s = {.count = 0};
    char texts[2][SEPA_AMOUNT_SIZE];
    int64_t sum = 0;
    size_t same = 0;
    find_standing(m, l, &s);
    for (size_t i = 0; i < count; i++) {
        sum += shares[i].cents;
        for (size_t k = 0; k < s.count; k++) {
            same += strcmp(s.bookings[k]->who, shares[i].who) == 0 &&
                    llabs(s.bookings[k]->cents) == shares[i].cents;
        }
    }
    const bool booked = s.booked && !s.removed;
    if (sum != llabs(l->cents)) {
        match_refuse_change(
            m, l,
            arena_printf(&m->arena, "the shares add up to %s, but the payment is %s",
                         sepa_amount(sum, texts[0]), sepa_amount(llabs(l->cents), texts[1])));
    } else if (same == count) {
        m->there++;
    } else if ((booked && s.cents != l->cents) || s.last_share + count > CORRECTIONS_MAX ||
               settles_order(m, l, &s)) {
        match_refuse_change(
            m, l,
            "an order, a batch, a return or a payment that has had 99 shares cannot be split");
    } else {
        struct line one = *l;
        undo_standing(m, l, &s);
        for (size_t i = 0; i < count; i++) {
            one.ref = match_ref(m, l->ref, "s", ++s.last_share);
            one.cents = l->cents < 0 ? -shares[i].cents : shares[i].cents;
            match_book(m, &one, shares[i].who)->with_next = i + 1 < count;
        }
    }
}

/* ---- payments that turn out to be orders or returns ---- */

/* A batch of one order stands for that order. NULL: the name is neither. */
static struct match_order *single_order(const struct match *m, const char *name)
{
    struct match_order *first = map_get(&m->by_batch, bytes_text(name));
    if (first == NULL) {
        return map_get(&m->by_id, bytes_text(name));
    }
    const bool has_more =
        first + 1 < m->orders + m->order_count && strcmp(first[1].batch, name) == 0;
    return has_more ? NULL : first;
}

/* False unless the payment was booked for a party, or taken out, and can be the order `to`. */
static bool rebook_as_order(struct match *m, const struct line *l, const struct standing *s,
                            const char *to)
{
    struct match_order *o = single_order(m, to);
    if (o == NULL || o->cents != l->cents || (!s->removed && s->cents != l->cents)) {
        return false;
    }
    const struct match_order *settled = settled_order(m, l, s);
    const bool was_split = s->last_share > 0;
    const uint32_t no = was_split ? s->last_share + 1 : s->next_correction;
    if (settled == o && was_split) {
        m->there++;
        return true;
    }
    if (settled != NULL || o->state != MATCH_OPEN || no > CORRECTIONS_MAX) {
        return false;
    }
    struct line again = *l;
    again.ref = match_ref(m, l->ref, was_split ? "s" : "r", no);
    undo_standing(m, l, s);
    match_carry_out(m, &again, o);
    return true;
}

/* The booking of the order that a payment of this amount and day would reverse in full, or NULL. */
static struct match_booking *reversed_by(const struct match *m, const struct match_order *o,
                                         int64_t cents, int32_t day)
{
    struct match_booking *b = o->state == MATCH_BOOKED ? match_booked(m, o->ref) : NULL;
    return b != NULL && !b->undone && b->cents == -cents && b->day <= day ? b : NULL;
}

const struct match_order *match_returnable(const struct match *m, const struct match_booking *b)
{
    const struct match_order *found = NULL;
    for (const struct match_order *o = NULL; (o = match_next_order(m, b->who, o)) != NULL;) {
        if (reversed_by(m, o, b->cents, b->day) != NULL && (found == NULL || o->due > found->due)) {
            found = o;
        }
    }
    return found;
}

/* False unless the payment was booked for one party, or taken out, and can be the return of the
 * whole order `to`. */
static bool rebook_as_return(struct match *m, const struct line *l, const struct standing *s,
                             const char *to)
{
    struct match_order *o = single_order(m, to);
    struct match_booking *ordered = o == NULL ? NULL : reversed_by(m, o, l->cents, l->day);
    if (ordered == NULL || (!s->removed && s->cents != l->cents) || s->last_share > 0 ||
        s->next_correction > CORRECTIONS_MAX || settled_order(m, l, s) != NULL) {
        return false;
    }
    struct line again = *l;
    again.ref = match_ref(m, l->ref, "r", s->next_correction);
    undo_standing(m, l, s);
    o->return_code = return_code_prefer(return_code_of(l->payment), o->rejection);
    match_undo(m, again, ordered)->booking.return_code = o->return_code;
    return true;
}

/* ---- payments that are taken out ---- */

static void take_out(struct match *m, const struct line *l, const struct standing *s)
{
    if (s->cents != l->cents || settles_order(m, l, s) || s->next_correction > CORRECTIONS_MAX) {
        match_refuse_change(
            m, l,
            "an order, a batch, a return or a returned payment cannot be taken out; omit "
            "this --undo, or move a single payment with --assign");
        return;
    }
    struct line one = *l;
    for (size_t k = 0; k < s->count; k++) {
        one.ref = s->undo_refs[k];
        struct match_step *step = match_undo(m, one, s->bookings[k]);
        step->with_next = k + 1 < s->count;
        step->removal = true;
    }
    m->skipped_cents += l->cents;
}

static bool names_orders(const struct match *m, const char *name)
{
    return map_get(&m->by_id, bytes_text(name)) != NULL ||
           map_get(&m->by_batch, bytes_text(name)) != NULL;
}

/* It stays out until the user assigns it. `to` may be NULL. */
static void take_removed(struct match *m, const struct line *l, const struct standing *s,
                         const char *to)
{
    if (to == NULL) {
        note_if_skipped_earlier(m, l);
        m->skipped_cents += l->cents;
    } else if (names_orders(m, to)) {
        match_refuse_change(
            m, l,
            "it was taken out with --undo, and can be assigned only to a party, to an "
            "open order of its amount, or to an order that it returns in full");
    } else if (s->last_share > 0) {
        match_split(m, l, &(struct match_share){to, llabs(l->cents)}, 1);
    } else {
        struct line again = *l;
        again.ref = match_ref(m, l->ref, "r", s->next_correction);
        match_book(m, &again, to);
    }
}

bool match_take_change(struct match *m, const struct line *l, const struct match_word *w)
{
    struct standing s = {.count = 0};
    find_standing(m, l, &s);
    const bool skips = w != NULL && w->to == NULL && w->share_count == 0 && !w->distinct;
    /* A skipped duplicate from another format also leads here, and its original should stay. */
    if (skips && !w->undo && !w->remembered && s.booked && !s.removed &&
        duplicates_find(m, w->ref) == l->movement) {
        m->words[w - m->words].stays_booked = true;
    }
    if (w != NULL && w->to != NULL && w->share_count == 0 &&
        (rebook_as_order(m, l, &s, w->to) || rebook_as_return(m, l, &s, w->to))) {
        return true;
    }
    if (w != NULL && w->share_count > 0) {
        match_split(m, l, w->shares, w->share_count);
    } else if (s.removed) {
        take_removed(m, l, &s, w == NULL ? NULL : w->to);
    } else if (skips && w->undo && s.booked) {
        take_out(m, l, &s);
    } else if (s.last_share == 0) {
        return false;
    } else if (w != NULL && w->to != NULL && names_orders(m, w->to)) {
        match_refuse_change(
            m, l,
            "it is split, and can be assigned only to a party, or to an open order of its "
            "amount");
    } else if (w != NULL && w->to != NULL) {
        match_split(m, l, &(struct match_share){w->to, llabs(l->cents)}, 1);
    } else {
        m->there++;
    }
    return true;
}
