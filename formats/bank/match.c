#include "formats/bank/match.h"

#include <ctype.h>
#include <stdlib.h>

#include "base/mem.h"
#include "base/require.h"
#include "formats/bank/match_payer.h"

enum {
    GROWTH = 256,
    REUSE_DAYS = 20,      /* the same reference and amount within them may be the same entry */
    LATE_DAYS = 10,       /* a batch is carried out so long after its day at most */
    CORRECTIONS_MAX = 99, /* of one payment; its reference has room for two digits */
};
#define MATCH_ARENA ((size_t)2 << 30)

/* All bookings of one entry. */
struct group {
    int64_t cents;
    int32_t day;
};

/* A payment that is being looked at. */
struct line {
    const struct camt_payment *payment;
    const char *ref;
    int64_t cents;
    int32_t day;
    bool whole; /* all of its entry is booked */
    const char
        *doubt; /* a reference of the bank that is booked with this amount some days before */
};

/* ---- what is known ---- */

static struct bytes entry_ref(const char *ref)
{
    return bytes_of(ref, strcspn(ref, "#"));
}

static const char *ref_with(struct match *m, const char *ref, const char *mark, uint32_t no)
{
    return arena_printf(&m->arena, "%s%s%s%.0u", ref, strchr(ref, '#') == NULL ? "#" : "", mark,
                        no);
}

static struct match_booking *booking(const struct match *m, const char *ref)
{
    return ref == NULL ? NULL : map_get(&m->by_ref, bytes_text(ref));
}

static void remember(struct match *m, const struct match_booking *b)
{
    struct match_booking *copy = arena_new(&m->arena, 1, sizeof *copy);
    *copy = *b;
    map_put(&m->by_ref, bytes_text(b->ref), copy);
}

static void index_books(struct match *m)
{
    for (size_t i = 0; i < m->order_count; i++) {
        struct match_order *o = &m->orders[i];
        map_put(&m->by_id, bytes_text(o->id), o);
        if (map_get(&m->by_batch, bytes_text(o->batch)) == NULL) {
            map_put(&m->by_batch, bytes_text(o->batch), o);
        }
    }
    for (size_t i = 0; i < m->booking_count; i++) {
        const struct match_booking *b = &m->bookings[i];
        struct group *g = map_get(&m->groups, entry_ref(b->ref));
        if (g == NULL) {
            g = arena_new(&m->arena, 1, sizeof *g);
            g->day = b->day;
            map_put(&m->groups, entry_ref(b->ref), g);
        }
        g->cents += b->cents;
        remember(m, b);
    }
    match_payer_index(m);
}

/* Banks may give an id back in another letter case. */
static struct match_order *find_id(const struct map *in, struct bytes id)
{
    char capitals[SEPA_ID_SIZE];
    struct match_order *o = map_get(in, id);
    for (size_t i = 0; i < id.size && id.size < sizeof capitals; i++) {
        capitals[i] = (char)toupper(id.data[i]);
    }
    return o != NULL || id.size >= sizeof capitals ? o : map_get(in, bytes_of(capitals, id.size));
}

/* The id in its own field, or as a word of the text. */
static struct match_order *find_named(const struct map *in, const char *id, const char *text)
{
    struct match_order *o = find_id(in, bytes_text(id));
    for (const char *at = text; o == NULL && *at != '\0'; at += *at != '\0') {
        struct bytes word = bytes_of(at, strcspn(at, " /+:,;"));
        o = find_id(in, word);
        at += word.size;
    }
    return o;
}

static const struct match_word *word_on(const struct match *m, const char *ref)
{
    const struct match_word *found = NULL;
    for (size_t i = 0; i < m->word_count; i++) {
        if (strcmp(m->words[i].ref, ref) == 0) {
            m->words[i].used = true;
            found = &m->words[i];
        }
    }
    return found;
}

/* ---- results ---- */

static struct match_step *step(struct match *m, const struct line *l, const char *who)
{
    if (m->step_count % GROWTH == 0) {
        m->steps = mem_resize(m->steps, m->step_count + GROWTH, sizeof *m->steps);
    }
    struct match_step *s = &m->steps[m->step_count++];
    *s = (struct match_step){.booking = {l->ref, who, l->cents, l->day, false},
                             .payment = l->payment};
    remember(m, &s->booking);
    return s;
}

static void leave_with(struct match *m, const struct line *l, const char *why)
{
    if (m->left_count % GROWTH == 0) {
        m->left = mem_resize(m->left, m->left_count + GROWTH, sizeof *m->left);
    }
    m->left[m->left_count++] =
        (struct match_left){{l->ref, NULL, l->cents, l->day, false}, l->payment, why};
}

static void leave(struct match *m, const struct line *l, const char *why)
{
    leave_with(m, l,
               arena_printf(&m->arena, "%s; --assign '%s=WHO' books it, --skip '%s' does not", why,
                            l->ref, l->ref));
}

/* An order that was withdrawn and carried out all the same is money like any other. */
static void carry_out(struct match *m, const struct line *l, struct match_order *o)
{
    struct match_step *s = step(m, l, o->who);
    if (o->state == MATCH_OPEN) {
        s->batch = o->batch;
        s->part = o->part != NULL ? o->part : o->batch;
        o->state = MATCH_BOOKED;
        o->ref = l->ref;
    }
}

static struct match_step *undo(struct match *m, struct line l, struct match_booking *b)
{
    l.cents = -b->cents;
    b->undone = true;
    struct match_step *s = step(m, &l, b->who);
    s->of = b->ref;
    booking(m, l.ref)->undone = true;
    return s;
}

/* ---- fees and returns ---- */

static void take_fee(struct match *m, const struct line *l)
{
    if (m->fees != NULL) {
        step(m, l, m->fees);
    } else if (m->skips_fees) {
        m->skipped_cents += l->cents;
    } else {
        leave(m, l, "a fee of the bank (for all of them: --fees WHO, or --skip fees)");
    }
}

/* What a return cost beyond the amount that it took back. */
static void take_rest(struct match *m, struct line l, int64_t returned)
{
    l.cents -= returned;
    l.ref = ref_with(m, l.ref, "f", 0);
    if (l.cents == 0) {
        return;
    }
    const struct match_word *w = word_on(m, l.ref);
    if (booking(m, l.ref) != NULL) {
        return;
    }
    if (w != NULL && w->to == NULL) {
        m->skipped_cents += l.cents;
    } else if (w != NULL) {
        step(m, &l, w->to);
    } else {
        take_fee(m, &l);
    }
}

static void take_return(struct match *m, const struct line *l, const struct match_order *o)
{
    struct match_booking *b = booking(m, o->ref);
    if (o->state == MATCH_OPEN) {
        leave_with(m, l,
                   arena_printf(&m->arena,
                                "it returns the order %s, which no statement has shown yet; "
                                "import the one that has it, too",
                                o->id));
    } else if (b == NULL || b->undone) {
        leave(m, l,
              arena_printf(&m->arena, "it returns the order %s of %s, which is %s", o->id, o->who,
                           b == NULL ? "withdrawn" : "returned already"));
    } else if (l->cents > -b->cents) {
        leave(m, l,
              arena_printf(&m->arena, "it returns another amount than the order %s of %s had",
                           o->id, o->who));
    } else {
        int64_t returned = -b->cents;
        undo(m, *l, b);
        take_rest(m, *l, returned);
    }
}

/* Of several with the same party and amount, the latest: the books come out the same. */
static struct match_order *find_returned(const struct match *m, const struct line *l,
                                         const char *who)
{
    struct match_order *found = NULL;
    for (size_t at = 0; at < m->order_count; at++) {
        struct match_order *o = &m->orders[at];
        bool fits = (o->cents > 0) != (l->cents > 0) &&
                    (o->cents == -l->cents || llabs(o->cents) == l->payment->instructed);
        const struct match_booking *b = fits ? booking(m, o->ref) : NULL;
        if (b == NULL || b->undone ||
            !(who != NULL ? strcmp(who, o->who) == 0 : match_payer_holds(m, l->payment, o))) {
            continue;
        }
        if (found != NULL && strcmp(found->who, o->who) != 0) {
            return NULL;
        }
        found = found == NULL || o->due > found->due ? o : found;
    }
    return found;
}

/* ---- orders ---- */

/* Of several with the same party and amount, the earliest. */
static struct match_order *find_open(const struct match *m, const struct line *l, const char *who)
{
    struct match_order *found = NULL;
    for (size_t at = 0; at < m->order_count; at++) {
        struct match_order *o = &m->orders[at];
        if (o->state != MATCH_OPEN || o->cents != l->cents ||
            !(who != NULL ? strcmp(who, o->who) == 0 : match_payer_holds(m, l->payment, o))) {
            continue;
        }
        if (found != NULL && strcmp(found->who, o->who) != 0) {
            return NULL;
        }
        found = found == NULL || o->due < found->due ? o : found;
    }
    return found;
}

static void take_order(struct match *m, const struct line *l, struct match_order *o)
{
    char amount[SEPA_AMOUNT_SIZE];
    if ((o->cents > 0) != (l->cents > 0)) {
        take_return(m, l, o);
    } else if (o->cents != l->cents) {
        leave(m, l,
              arena_printf(&m->arena, "the order %s of %s was over %s", o->id, o->who,
                           sepa_amount(o->cents, amount)));
    } else if (o->state == MATCH_BOOKED) {
        leave(m, l,
              arena_printf(&m->arena,
                           "the order %s of %s is booked already, as %s: was its file sent twice?",
                           o->id, o->who, o->ref));
    } else {
        carry_out(m, l, o);
    }
}

struct batch {
    struct match_order *first, *end;
    int64_t all, standing; /* cents; standing: not withdrawn */
    bool open;             /* some order is */
};

static struct batch batch_at(const struct match *m, struct match_order *first)
{
    struct batch b = {.first = first, .end = first};
    for (; b.end < m->orders + m->order_count && strcmp(b.end->batch, first->batch) == 0; b.end++) {
        b.all += b.end->cents;
        b.standing += b.end->state == MATCH_WITHDRAWN ? 0 : b.end->cents;
        b.open |= b.end->state == MATCH_OPEN;
    }
    return b;
}

/* One entry for a whole batch. again: a person says that the bank has carried it out twice. */
static void take_batch(struct match *m, const struct line *l, struct batch b, bool again)
{
    char amount[SEPA_AMOUNT_SIZE];
    const char *name = b.first->batch;
    if (l->cents != b.standing && l->cents != b.all) {
        leave_with(m, l,
                   arena_printf(&m->arena,
                                "the batch %s was over %s; withdraw what the bank refused of it "
                                "(bank withdraw), and import again",
                                name, sepa_amount(b.standing, amount)));
        return;
    }
    for (const struct match_order *o = b.first; o < b.end && !again; o++) {
        if (o->state == MATCH_BOOKED && !bytes_equal(entry_ref(o->ref), entry_ref(l->ref))) {
            leave_with(m, l,
                       arena_printf(&m->arena,
                                    "the batch %s is booked already, as %s; if its file was sent "
                                    "twice, --assign '%s=%s' books it again",
                                    name, o->ref, l->ref, name));
            return;
        }
    }
    for (struct match_order *o = b.first; o < b.end; o++) {
        struct line one = *l;
        one.ref = ref_with(m, l->ref, strchr(l->ref, '#') == NULL ? "" : ".", o->no);
        one.cents = o->cents;
        if (booking(m, one.ref) != NULL) {
            m->there++;
        } else if (o->state != MATCH_WITHDRAWN || l->cents != b.standing) {
            carry_out(m, &one, o);
        }
    }
}

/* The one open batch of this sum and about this day; NULL: none, or several. */
static struct match_order *find_batch(const struct match *m, const struct line *l)
{
    struct match_order *found = NULL;
    for (size_t at = 0; at < m->order_count;) {
        struct match_order *o = &m->orders[at];
        struct batch b = batch_at(m, o);
        if (b.open && b.standing == l->cents && abs(l->day - o->due) <= LATE_DAYS) {
            if (found != NULL) {
                return NULL;
            }
            found = o;
        }
        at += (size_t)(b.end - o);
    }
    return found;
}

/* ---- payments ---- */

/* The same money under a reference that the statements do not have: entered by hand, perhaps. */
static const struct match_booking *find_twin(const struct match *m, const struct line *l,
                                             const char *who)
{
    for (size_t at = 0; at < m->booking_count; at++) {
        const struct match_booking *b = &m->bookings[at];
        if (b->cents == l->cents && b->day >= l->day && b->day <= l->day + LATE_DAYS &&
            !b->undone && strcmp(b->who, who) == 0 && !match_explains(m, b->ref)) {
            return b;
        }
    }
    return NULL;
}

static void take_receipt(struct match *m, const struct line *l)
{
    const char *why = NULL;
    const char *who = match_payer(m, l->payment, &why);
    const struct match_booking *twin = who == NULL ? NULL : find_twin(m, l, who);
    if (who == NULL) {
        leave(m, l, why);
    } else if (twin != NULL) {
        leave(m, l,
              arena_printf(&m->arena, "the same amount of %s is booked already, as %s", who,
                           twin->ref));
    } else {
        step(m, l, who);
    }
}

/* A payment that names no order. A member's own transfer is not her direct debit, though the
 * amount is the same. */
static void take_unnamed(struct match *m, const struct line *l)
{
    const struct camt_payment *p = l->payment;
    bool ordered = p->ordered || p->mandate[0] != '\0';
    struct match_order *batch =
        find_named(&m->by_batch, p->batch, p->ordered || p->iban[0] == '\0' ? p->text : "");
    batch = batch != NULL ? batch : find_id(&m->by_batch, bytes_text(p->message));
    bool named = p->end_to_end[0] != '\0';
    struct match_order *o = !named && (ordered || l->cents < 0) ? find_open(m, l, NULL) : NULL;
    struct match_order *like = batch == NULL && p->iban[0] == '\0' ? find_batch(m, l) : NULL;
    if (o != NULL) {
        carry_out(m, l, o);
    } else if (batch != NULL) {
        take_batch(m, l, batch_at(m, batch), false);
    } else if (p->fee && l->cents < 0) {
        take_fee(m, l);
    } else if (like != NULL && p->ordered && !named && p->batch[0] == '\0') {
        take_batch(m, l, batch_at(m, like), false);
    } else if (like != NULL) {
        leave_with(m, l,
                   arena_printf(&m->arena,
                                "it has the sum of the batch %s; if it is that: --assign '%s=%s'",
                                like->batch, l->ref, like->batch));
    } else if (l->cents > 0 && !ordered) {
        take_receipt(m, l);
    } else {
        leave(m, l, "no open order of this contract fits it");
    }
}

static void take_word(struct match *m, const struct line *l, const char *to)
{
    struct match_order *batch = map_get(&m->by_batch, bytes_text(to));
    const struct camt_payment *p = l->payment;
    struct match_order *back = p->returned ? find_returned(m, l, to) : NULL;
    struct match_order *open = l->cents < 0 || p->ordered ? find_open(m, l, to) : NULL;
    if (batch != NULL) {
        take_batch(m, l, batch_at(m, batch), true);
    } else if (back != NULL) {
        take_return(m, l, back);
    } else if (open != NULL && !p->returned) {
        carry_out(m, l, open);
    } else {
        step(m, l, to);
    }
}

/* A payment that is booked goes to another party. */
static void correct(struct match *m, struct line l, const char *to)
{
    const char *ref = l.ref;
    struct match_booking *b = booking(m, ref);
    uint32_t no = 1;
    for (; booking(m, ref_with(m, ref, "r", no)) != NULL; no++) {
        b = booking(m, ref_with(m, ref, "r", no));
    }
    if (strcmp(b->who, to) == 0) {
        m->there++;
    } else if (b->undone || no > CORRECTIONS_MAX) {
        leave_with(m, &l, "it is a return, or was returned: that cannot go to another party");
    } else {
        l.ref = ref_with(m, ref, "u", no);
        undo(m, l, b)->with_next = true;
        l.ref = ref_with(m, ref, "r", no);
        step(m, &l, to);
    }
}

static void take_booked(struct match *m, const struct line *l, const struct match_word *w)
{
    const struct match_booking *b = booking(m, l->ref);
    if (b != NULL && b->cents == l->cents && w != NULL && w->to != NULL &&
        map_get(&m->by_batch, bytes_text(w->to)) == NULL) {
        correct(m, *l, w->to);
    } else if (b != NULL && b->undone && l->cents < b->cents) {
        m->there++;
        take_rest(m, *l, b->cents);
    } else if (b == NULL || l->whole || b->cents == l->cents) {
        m->there++;
    } else {
        leave_with(m, l, "this reference is booked with another amount; compare with the bank");
    }
}

/* If the money was left because it seemed to be booked, the person says that it is. */
static void take_skipped(struct match *m, const struct line *l)
{
    const char *why;
    const char *who = match_payer(m, l->payment, &why);
    const struct match_booking *twin = who == NULL ? NULL : find_twin(m, l, who);
    const char *ref = twin != NULL ? twin->ref : l->doubt;
    if (ref == NULL) {
        m->skipped_cents += l->cents;
        return;
    }
    map_put(&m->seen, entry_ref(ref), m);
    m->there++;
}

static void take_line(struct match *m, const struct line *l)
{
    const struct camt_payment *p = l->payment;
    const struct match_word *w = word_on(m, l->ref);
    /* A payer may quote an order in her own transfer: the text counts if the bank wrote it. */
    struct match_order *o =
        find_named(&m->by_id, p->end_to_end, p->returned || p->ordered ? p->text : "");
    o = o == NULL && p->returned ? find_returned(m, l, NULL) : o;
    if (l->whole || booking(m, l->ref) != NULL) {
        take_booked(m, l, w);
    } else if (w != NULL && w->to == NULL) {
        take_skipped(m, l);
    } else if (w != NULL) {
        take_word(m, l, w->to);
    } else if (l->doubt != NULL && (o == NULL || o->state != MATCH_OPEN)) {
        leave(m, l, "the bank's reference and this amount are booked on another day");
    } else if (o != NULL && !(p->fee && l->cents < 0 && llabs(l->cents) < llabs(o->cents))) {
        take_order(m, l, o);
    } else if (p->fee && l->cents < 0) {
        take_fee(m, l);
    } else if (p->returned) {
        leave(m, l, "a return of no booked order of this contract");
    } else {
        take_unnamed(m, l);
    }
}

/* ---- entries ---- */

/* Some banks use a reference again; then the spare one counts. NULL: another statement had it. */
static const char *choose_ref(struct match *m, const struct camt_entry *e, const char **ret_doubt)
{
    const struct group *g = map_get(&m->groups, bytes_text(e->ref));
    const struct camt_entry *first = map_get(&m->seen, bytes_text(e->ref));
    bool near = g != NULL && g->cents == e->cents && abs(g->day - e->day) <= REUSE_DAYS;
    /* Who enters a payment by hand does so after the bank's day. */
    bool booked = g != NULL && (g->day == e->day || (near && g->day > e->day));
    bool taken = (g != NULL && !booked) ||
                 (first != NULL && (first->day != e->day || first->cents != e->cents));
    bool spared = !booked && first == NULL &&
                  (map_get(&m->groups, bytes_text(e->spare)) != NULL ||
                   map_get(&m->seen, bytes_text(e->spare)) != NULL);
    const char *ref = taken || spared ? e->spare : e->ref;
    *ret_doubt = near && !booked && first == NULL ? e->ref : NULL;
    return map_put(&m->seen, bytes_text(ref), (void *)(uintptr_t)e) == NULL ? ref : NULL;
}

static size_t add_lines(struct match *m, const struct camt_entry *e, struct line *lines)
{
    const char *doubt;
    const char *ref = choose_ref(m, e, &doubt);
    size_t count = 0;
    if (ref == NULL) {
        return 0;
    }
    const struct group *g = map_get(&m->groups, bytes_text(ref));
    *(e->cents > 0 ? &m->in_cents : &m->out_cents) += e->cents;
    for (uint32_t i = 0; i < e->count; i++) {
        const struct camt_payment *p = &m->camt->payments[e->first + i];
        lines[count] = (struct line){.payment = p,
                                     .ref = e->count == 1 ? ref : ref_with(m, ref, "", i + 1),
                                     .cents = p->cents,
                                     .day = e->day,
                                     .whole = g != NULL && g->cents == e->cents,
                                     .doubt = doubt};
        count += p->cents != 0;
    }
    return count;
}

static bool is_return(const struct match *m, const struct line *l)
{
    const struct match_order *o = find_id(&m->by_id, bytes_text(l->payment->end_to_end));
    return l->payment->returned || (o != NULL && (o->cents > 0) != (l->cents > 0));
}

void match_run(struct match *m)
{
    const struct camt *c = m->camt;
    struct map *const maps[] = {&m->by_id, &m->by_batch, &m->by_ref,  &m->groups,
                                &m->seen,  &m->by_name,  &m->by_party};
    struct line *lines = mem_new(c->payment_count + 1, sizeof *lines);
    size_t count = 0;
    arena_init(&m->arena, MATCH_ARENA);
    for (size_t i = 0; i < sizeof maps / sizeof *maps; i++) {
        map_init(maps[i], 0, 0);
    }
    index_books(m);
    for (size_t i = 0; i < c->statement_count; i++) {
        const struct camt_statement *s = &c->statements[i];
        for (size_t k = s->first; k < s->first + s->count; k++) {
            count += add_lines(m, &c->entries[k], lines + count);
        }
    }
    require(count <= c->payment_count);
    /* Returns come last: a bank may show one before the batch that it is of. */
    for (int returns = 0; returns < 2; returns++) {
        for (size_t i = 0; i < count; i++) {
            if (is_return(m, &lines[i]) == returns) {
                take_line(m, &lines[i]);
            }
        }
    }
    free(lines);
}

bool match_explains(const struct match *m, const char *ref)
{
    return map_get(&m->seen, entry_ref(ref)) != NULL;
}

void match_done(struct match *m)
{
    struct map *const maps[] = {&m->by_id, &m->by_batch, &m->by_ref,  &m->groups,
                                &m->seen,  &m->by_name,  &m->by_party};
    for (size_t i = 0; i < sizeof maps / sizeof *maps; i++) {
        map_done(maps[i]);
    }
    free(m->steps);
    free(m->left);
    arena_done(&m->arena);
}
