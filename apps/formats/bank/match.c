#include "apps/formats/bank/match.h"

#include <stdlib.h>

#include "apps/formats/bank/match_batch.h"
#include "apps/formats/bank/match_candidates.h"
#include "apps/formats/bank/match_documents.h"
#include "apps/formats/bank/match_doubles.h"
#include "apps/formats/bank/match_floor.h"
#include "apps/formats/bank/match_likely.h"
#include "apps/formats/bank/match_payer.h"
#include "apps/formats/bank/match_recall.h"
#include "apps/formats/bank/match_rejected.h"
#include "apps/formats/bank/match_returns.h"
#include "apps/formats/bank/match_steps.h"
#include "apps/formats/bank/match_transfers.h"
#include "apps/formats/bank/match_twins.h"
#include "apps/formats/bank/returns.h"
#include "base/mem.h"
#include "base/require.h"
#include "base/scoped.h"

#define MATCH_ARENA ((size_t)2 << 30)

/* ---- what is known ---- */

static void index_books(struct match *m)
{
    match_doubles_index(m);
    match_index_orders(m->orders, m->order_count, &m->by_id, &m->by_batch);
    match_index_who(m);
    match_index_decisions(m);
    match_rejected_index(m);
    for (size_t i = 0; i < m->booking_count; i++) {
        match_remember(m, &m->bookings[i]);
    }
    match_payer_index(m);
}

/* A payer may quote an order in her own transfer: search only returns and orders. */
static struct match_order *order_named(const struct match *m, const struct line *l)
{
    const struct camt_payment *p = l->payment;
    struct match_order *o = match_find_named(&m->by_id, p->end_to_end,
                                             return_is_claimed(p) || p->ordered ? p->text : "");
    /* An id is a place in a batch, which moves when retention deletes others of its orders. */
    return o != NULL && o->due >= m->latest_floor ? o : match_rejected_order_of(m, l);
}

/* ---- orders ---- */

/* Whether the payment may be the order, or its share if it is rejected. */
static bool is_awaited(const struct match *m, const struct line *l, const struct match_order *o)
{
    return o->cents == l->cents &&
           (o->state == MATCH_OPEN ||
            (match_rejected_cancels(m, o) && !match_rejected_has(m, o, o->cents) &&
             abs(l->day - o->due) <= LATE_DAYS));
}

/* Of several with the same party and amount, the one that it names, or else the earliest. Between
 * a rejected order and its repetition, the day decides, and on the same day a take-back. */
static struct match_order *find_open(const struct match *m, const struct line *l, const char *who)
{
    struct match_order *found = NULL;
    for (struct match_order *o = NULL; (o = match_next_order(m, who, o)) != NULL;) {
        if (!is_awaited(m, l, o) || (who == NULL && !match_payer_holds(m, l->payment, o))) {
            continue;
        }
        if (found != NULL && strcmp(found->who, o->who) != 0) {
            return NULL;
        }
        if (o == l->movement->order) {
            return o;
        }
        if (found == NULL || found->state == o->state) {
            if (found == NULL || o->due < found->due) {
                found = o;
            }
        } else {
            const int nearer = abs(l->day - found->due) - abs(l->day - o->due);
            struct match_order *open = o->state == MATCH_OPEN ? o : found;
            struct match_order *rejected = o->state == MATCH_OPEN ? found : o;
            if (nearer == 0) {
                found = match_rejected_is_gross(m, rejected) ? rejected : open;
            } else if (nearer > 0) {
                found = o;
            }
        }
    }
    return found;
}

static void take_order(struct match *m, const struct line *l, struct match_order *o)
{
    char amount[SEPA_AMOUNT_SIZE];
    if ((o->cents > 0) != (l->cents > 0)) {
        match_take_return(m, l, o);
    } else if (o->cents != l->cents) {
        match_ask(m, l,
                  arena_printf(&m->arena, "the order %s of %s was over %s", o->id, o->who,
                               sepa_amount(o->cents, amount)),
                  NULL);
    } else if (match_shown_before(m, l, o) != NULL) {
        match_count_once(m, l, match_shown_before(m, l, o));
    } else if (o->state == MATCH_BOOKED) {
        match_ask(
            m, l,
            arena_printf(&m->arena,
                         "the order %s of %s is booked already, as %s: was its file sent twice?",
                         o->id, o->who, o->ref),
            NULL);
    } else {
        match_carry_out(m, l, o);
    }
}

/* ---- payments ---- */

static void take_receipt(struct match *m, const struct line *l)
{
    const struct payer payer = match_payer_now(m, l->payment);
    const char *who = payer.who;
    const struct match_order *o = who != NULL && l->payment->untyped ? find_open(m, l, who) : NULL;
    const char *quoted = l->distinct ? NULL : match_documents_outside(m, l->payment);
    if (quoted != NULL) {
        match_ask(m, l, arena_printf(&m->arena, "its text quotes a recovery of %s", quoted),
                  arena_printf(&m->arena, "to book it there, add --with %s", quoted));
    } else if (who == NULL) {
        struct match_left *left =
            match_ask(m, l, payer.why, payer.choices[0] == NULL ? m->own_hint : NULL);
        memcpy(left->choices, payer.choices, sizeof left->choices);
    } else if (o != NULL && l->day >= o->due && l->day <= o->due + LATE_DAYS) {
        const char *question =
            arena_printf(&m->arena,
                         "the file does not say whether this is the direct debit %s or a "
                         "transfer by %s; give --assign '%s=...' with one of the two",
                         o->id, who, l->ref);
        match_leave(m, l, question)->debit_of = o->id;
    } else {
        match_book_unless_twin(m, l, who, true);
    }
}

static void take_unordered(struct match *m, const struct line *l, bool seems_ordered)
{
    if (l->cents > 0 && !seems_ordered) {
        take_receipt(m, l);
    } else if (l->payment->end_to_end[0] != '\0' || !match_candidates_ask(m, l)) {
        match_ask(m, l, "no open order of this contract fits it", m->own_hint);
    }
}

/* A payment that names no order. A member's own transfer is not her direct debit, though the
 * amount is the same. */
static void take_unnamed(struct match *m, const struct line *l)
{
    const struct camt_payment *p = l->payment;
    bool ordered = p->ordered || p->mandate[0] != '\0';
    struct match_order *batch =
        match_find_named(&m->by_batch, p->batch, p->ordered || p->iban[0] == '\0' ? p->text : "");
    if (batch == NULL) {
        batch = match_find_id(&m->by_batch, bytes_text(p->message));
    }
    bool named = p->end_to_end[0] != '\0';
    struct match_order *o = !named && (ordered || l->cents < 0) ? find_open(m, l, NULL) : NULL;
    bool certain = false;
    struct match_order *like =
        batch == NULL && p->iban[0] == '\0' ? match_batch_find(m, l, &certain) : NULL;
    if (certain) {
        batch = like;
    }
    if (o != NULL) {
        match_carry_out(m, l, o);
    } else if (batch != NULL) {
        match_batch_take(m, l, batch, false);
    } else if (p->fee && l->cents < 0) {
        match_take_fee(m, l);
    } else if (match_is_transfer(m, p)) {
        match_take_transfer(m, l);
    } else if (like != NULL && p->ordered && !named && p->batch[0] == '\0') {
        match_batch_take(m, l, like, false);
    } else if (like != NULL) {
        match_leave(m, l,
                    arena_printf(&m->arena,
                                 "it has the sum of the batch %s; if it is that: --assign '%s=%s'",
                                 like->batch, l->ref, like->batch));
    } else if (!match_candidates_ask_return(m, l)) {
        take_unordered(m, l, ordered);
    }
}

/* A return that names no order. */
static void take_unnamed_return(struct match *m, const struct line *l)
{
    struct match_order *batch = match_find_named(&m->by_batch, l->payment->batch, l->payment->text);
    if (batch != NULL && (batch->cents > 0) != (l->cents > 0)) {
        match_batch_take(m, l, batch, false);
    } else if (!match_ask_repeated_return(m, l, NULL)) {
        match_ask(m, l, "a return of no booked order of this contract", NULL);
    }
}

/* A hold belongs to an order. Without one, her next debit would take this money again. */
static bool needs_end_of_mandate(const struct match *m, const struct line *l, const char *to)
{
    const struct match_contract *c = &m->contracts[match_contract_of(m, to)];
    const struct sepa_holder *holder = map_get(&c->by_party, bytes_text(match_bare(m, to)));
    return l->cents < 0 && return_is_claimed(l->payment) && holder != NULL &&
           holder->mandate[0] != '\0' && sepa_hold_of(l->payment->reason) != SEPA_HOLD_NONE;
}

static void take_word(struct match *m, const struct line *l, const char *to)
{
    struct match_order *batch = map_get(&m->by_batch, bytes_text(to));
    const struct camt_payment *p = l->payment;
    struct match_order *back = return_is_claimed(p) ? match_find_returned(m, l, to) : NULL;
    const bool is_debit = p->mandate[0] != '\0' && p->end_to_end[0] == '\0';
    struct match_order *open = l->cents < 0 || p->ordered || is_debit ? find_open(m, l, to) : NULL;
    struct match_order *named = map_get(&m->by_id, bytes_text(to));
    if (batch != NULL) {
        match_batch_take(m, l, batch, true);
    } else if (named != NULL) {
        struct line confirmed = *l;
        confirmed.confirmed = true;
        take_order(m, &confirmed, named);
    } else if (back != NULL && match_booked(m, back->ref) != NULL &&
               return_is_proven(p, back->cents)) {
        if (!match_ask_which_returned(m, l, back)) {
            match_take_return(m, l, back);
        }
    } else if (open != NULL && open->state == MATCH_OPEN && !return_is_claimed(p)) {
        match_carry_out(m, l, open);
    } else if (back == NULL && needs_end_of_mandate(m, l, to)) {
        match_leave(m, l,
                    arena_printf(&m->arena,
                                 "its reason %s ends the debits of %s, but this contract has no "
                                 "order to hold; remove her mandate from the list, and repeat this",
                                 p->reason, to));
    } else {
        match_candidates_book(m, l, to, order_named(m, l));
    }
}

static bool is_return_with_fee(const struct line *l, const struct match_booking *b)
{
    return b != NULL && b->undone && l->cents < b->cents && (l->cents > 0) == (b->cents > 0);
}

/* Whether the payment is booked as this order, or as its return. */
static bool is_booked_as(struct match *m, const struct line *l, const struct match_order *o)
{
    const struct match_booking *b = match_current(m, l->ref);
    if (b == NULL) {
        b = match_current(m, match_batch_share(m, l, o).ref);
    }
    if (b == NULL || o->state == MATCH_OPEN || strcmp(b->who, o->who) != 0) {
        return false;
    }
    const struct match_booking *original = match_booked(m, o->ref);
    return b->cents == o->cents ||
           (b->cents == -o->cents && b->undone && original != NULL && original->undone);
}

/* A return cannot be undone. If its party also bears the fee, she is credited with exactly the
 * payment, as if it had been assigned to her at first. */
static void reassign_return(struct match *m, const struct line *l, const struct match_booking *b,
                            const struct match_word *w)
{
    if (strcmp(b->who, w->to) != 0) {
        match_leave(
            m, l,
            arena_printf(
                &m->arena,
                "it is booked as a return for %s and cannot go to another party; if it was a "
                "partial refund, give --assign '%s=%s'; --assign '%s=WHO' moves only the fee",
                b->who, l->ref, b->who, match_ref(m, l->ref, "f", 0)));
        return;
    }
    /* take_word books such a payment as a return, and a repeated command must change nothing. */
    const bool stays_return =
        l->payment->instructed == llabs(b->cents) && return_is_proven(l->payment, -b->cents);
    m->there++;
    match_take_rest(m, *l, b->cents, stays_return ? NULL : w);
}

/* Corrects the booking, or says why it cannot. False: it is the order or batch that `w` names. */
static bool reassign(struct match *m, const struct line *l, const struct match_word *w)
{
    const struct match_booking *b = match_booked(m, l->ref);
    bool to_party = true;
    for (size_t i = 0; i < m->order_count; i++) {
        const struct match_order *o = &m->orders[i];
        if (strcmp(o->id, w->to) == 0 || strcmp(o->batch, w->to) == 0) {
            if (is_booked_as(m, l, o)) {
                return false;
            }
            to_party = false;
        }
    }
    if (to_party && b != NULL && b->cents == l->cents) {
        match_correct(m, *l, w->to);
    } else if (to_party && is_return_with_fee(l, b)) {
        reassign_return(m, l, b, w);
    } else {
        match_refuse_change(
            m, l,
            arena_printf(&m->arena,
                         "it is already booked in another way and cannot be assigned to "
                         "%s; omit this --assign, or assign a single payment to a party",
                         w->to));
    }
    return true;
}

static void take_booked(struct match *m, const struct line *l, const struct match_word *w)
{
    const struct match_booking *b = match_booked(m, l->ref);
    if (w != NULL && w->to != NULL && reassign(m, l, w)) {
        return;
    }
    if (is_return_with_fee(l, b)) {
        m->there++;
        match_take_rest(m, *l, b->cents, NULL);
    } else if (b == NULL || l->whole || b->cents == l->cents) {
        m->there++;
    } else {
        match_leave(m, l, "this reference is booked with another amount; compare with the bank");
    }
}

/* If the money was left because it seemed to be booked, the person says that it is. */
static void take_skipped(struct match *m, const struct line *l)
{
    const bool fee = l->payment->fee;
    const char *twin =
        match_claim_twin(m, l, fee ? m->fees : match_payer_now(m, l->payment).who, !fee);
    struct movement *same = twin != NULL ? duplicates_find(m, twin) : l->movement->doubt;
    if (same == NULL) {
        match_skip(m, l);
    } else {
        match_decide(m, l, NULL);
        match_count_once(m, l, same);
    }
}

static const char *doubt_reason(struct match *m, const struct line *l)
{
    const struct movement *doubt = l->movement->doubt;
    if (l->movement->shifted) {
        return arena_printf(
            &m->arena,
            "the same amount is booked as %s, a few days apart, and one date may be a value date",
            doubt->ref);
    }
    if (doubt->day == l->day && doubt->cents != l->movement->cents && l->movement->renamed) {
        return "this reference is booked with another amount; compare with the bank";
    }
    if (doubt->other_account && doubt->day == l->day) {
        return arena_printf(&m->arena, "%s is an equal entry of another bank account", doubt->ref);
    }
    return doubt->day != l->day
               ? "the bank's reference and this amount are booked on another day"
               : arena_printf(&m->arena, "%s has the same day and amount", doubt->ref);
}

/* Also if an earlier import has booked the return, perhaps only because a person assigned it. */
static void note_reason(struct match *m, const struct line *l, const struct match_word *w,
                        struct match_order *o)
{
    const struct camt_payment *p = l->payment;
    const char *code = return_code_of(p);
    if (code == NULL) {
        return;
    }
    if (o == NULL) {
        const char *to = w != NULL && w->to != NULL ? w->to : "";
        struct match_order *batch =
            match_find_named(&m->by_batch, to[0] != '\0' ? to : p->batch, p->text);
        if (batch != NULL) {
            match_batch_note_reason(m, l, batch);
        }
        o = match_find_named(&m->by_id, to, p->text);
        if (o == NULL || !is_booked_as(m, l, o)) {
            return;
        }
    }
    if ((o->cents > 0) != (l->cents > 0) &&
        (o->state == MATCH_BOOKED || (p->returned && return_is_proven(p, o->cents)))) {
        o->return_code = code;
    }
}

static void take_line(struct match *m, struct line *l)
{
    const struct camt_payment *p = l->payment;
    const struct match_word *w = match_word_on(m, l);
    struct match_order *o = order_named(m, l);
    const bool is_unnamed_return = o == NULL && return_is_claimed(p);
    if (is_unnamed_return) {
        o = match_find_returned(m, l, NULL);
    }
    const struct movement *doubt = l->movement->doubt;
    l->distinct = w != NULL && w->distinct;
    if (l->distinct && w->to == NULL && w->share_count == 0) {
        w = NULL;
    }
    note_reason(m, l, w, o);
    if (match_doubles_take(m, l, w, o) || match_take_change(m, l, w)) {
        return;
    }
    if (l->whole || match_booked(m, l->ref) != NULL) {
        take_booked(m, l, w);
    } else if (w != NULL && w->to == NULL) {
        if (!match_skip_booked_return(m, l, o, w)) {
            take_skipped(m, l);
        }
    } else if (w != NULL) {
        take_word(m, l, w->to);
    } else if (doubt != NULL && !l->distinct && (o == NULL || o->state != MATCH_OPEN)) {
        match_candidates_ask_duplicate(m, l, doubt->ref, doubt_reason(m, l));
    } else if (o != NULL && !(p->fee && l->cents < 0 && llabs(l->cents) < llabs(o->cents))) {
        const bool is_ambiguous = is_unnamed_return && match_ask_which_returned(m, l, o);
        if (!is_ambiguous && !match_ask_repeated_return(m, l, o)) {
            take_order(m, l, o);
        }
    } else if (p->fee && l->cents < 0) {
        match_take_fee(m, l);
    } else if (return_is_claimed(p)) {
        take_unnamed_return(m, l);
    } else {
        take_unnamed(m, l);
    }
}

/* ---- entries ---- */

static size_t add_lines(struct match *m, const struct movement *v, struct line *lines)
{
    const struct camt_entry *e = v->entry;
    const char *ref = v->ref;
    size_t count = 0;
    int64_t total_cents = 0;
    *(e->cents > 0 ? &m->in_cents : &m->out_cents) += v->statement->kept ? 0 : e->cents;
    for (uint32_t i = 0; i < e->count; i++) {
        const struct camt_payment *p = &m->camt->payments[e->first + i];
        const uint32_t no = p->no != 0 ? p->no : i + 1;
        lines[count] = (struct line){.payment = p,
                                     .ref = e->count == 1 ? ref : match_ref(m, ref, "", no),
                                     .cents = p->cents,
                                     .day = e->day,
                                     .whole = v->booked && v->cents == e->cents,
                                     .movement = v};
        count += p->cents != 0;
        total_cents += p->cents;
    }
    require(total_cents == e->cents || v->statement->kept);
    return count;
}

static bool is_return(const struct match *m, const struct line *l)
{
    const struct match_word *w = match_word_on(m, l);
    const char *id = w != NULL && w->to != NULL ? w->to : "";
    const struct match_order *o = match_find_named(&m->by_id, id, l->payment->end_to_end);
    if (o == NULL) {
        o = match_find_named(&m->by_batch, id, l->payment->batch);
    }
    return return_is_claimed(l->payment) || (o != NULL && (o->cents > 0) != (l->cents > 0));
}

/* Returns come last: a bank may show one before the batch that it is of. If two statements show a
 * take-back, it must keep the reference under which its fee is booked. */
enum turn { PAYMENTS, BOOKED_RETURNS, NEW_RETURNS, TURNS };

static enum turn turn_of(const struct match *m, const struct line *l)
{
    if (!is_return(m, l)) {
        return PAYMENTS;
    }
    return l->movement->booked ? BOOKED_RETURNS : NEW_RETURNS;
}

/* The totals are compared with those of the files, from the floor on. */
static void take_uncounted_line(struct match *m, struct line *l)
{
    const int64_t totals[] = {m->in_cents, m->out_cents, m->skipped_cents};
    const size_t there = m->there;
    if (l->day >= m->floor || !match_floor_take(m, l)) {
        take_line(m, l);
    }
    m->in_cents = totals[0];
    m->out_cents = totals[1];
    m->skipped_cents = totals[2];
    if (line_is_kept(l)) {
        m->there = there;
    }
    m->before_floor_cents += line_is_kept(l) ? 0 : l->cents;
}

static void take_any_line(struct match *m, struct line *l)
{
    const struct match_word *w = match_word_on(m, l);
    const size_t steps = m->step_count;
    const size_t results = steps + m->left_count;
    const size_t there = m->there;
    const size_t transfers = m->transfer_count;
    const int64_t skipped_cents = m->skipped_cents;
    (line_is_kept(l) || l->day < m->floor ? take_uncounted_line : take_line)(m, l);
    if (m->skipped_cents == skipped_cents + l->cents && m->step_count == steps &&
        m->transfer_count == transfers && !l->movement->recalled) {
        m->left_out[m->left_out_count++] = (struct match_left){
            .booking = {.ref = l->ref, .cents = l->cents, .day = l->day}, .payment = l->payment};
    }
    for (size_t i = steps; i < m->step_count && w != NULL && w->to != NULL; i++) {
        m->steps[i].assigned_as = w->ref;
    }
    if (w != NULL && (w->to != NULL || w->share_count > 0 || w->distinct)) {
        m->words[w - m->words].superfluous =
            m->there > there && m->step_count + m->left_count == results;
    }
}

static void take_lines(struct match *m, struct line *lines, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        match_rejected_expect(m, &lines[i], order_named(m, &lines[i]));
    }
    for (enum turn turn = PAYMENTS; turn < TURNS; turn++) {
        for (size_t i = 0; i < count; i++) {
            if (turn_of(m, &lines[i]) == turn) {
                take_any_line(m, &lines[i]);
            }
        }
    }
    if (m->recalls) {
        match_recall_named(m, take_any_line);
    }
    match_rejected_finish(m);
    match_candidates_mark(m);
    match_likely_mark(m);
}

#define MAPS_OF(m)                                                                                 \
    {&(m)->by_id,      &(m)->by_batch, &(m)->by_ref,     &(m)->movements,                          \
     &(m)->twins,      &(m)->by_who,   &(m)->credited,   &(m)->reused,                             \
     &(m)->by_payment, &(m)->alike,    &(m)->by_decision}

void match_run(struct match *m)
{
    const struct camt *c = m->camt;
    struct map *const maps[] = MAPS_OF(m);
    SCOPED_FREE struct line *lines = mem_new(c->payment_count + 1, sizeof *lines);
    size_t count = 0;
    arena_init(&m->arena, MATCH_ARENA);
    for (size_t i = 0; i < sizeof maps / sizeof *maps; i++) {
        map_init(maps[i], 0, 0);
    }
    index_books(m);
    m->assumed = (const char **)arena_new(&m->arena, c->entry_count + 1, sizeof *m->assumed);
    m->expired = arena_new(&m->arena, c->payment_count + 1, sizeof *m->expired);
    m->left_out = arena_new(&m->arena, c->payment_count + 1, sizeof *m->left_out);
    for (struct movement **v = duplicates_merge(m); *v != NULL; v++) {
        count += add_lines(m, *v, lines + count);
        if ((*v)->repeated && !(*v)->certain && (*v)->entry->day >= m->floor) {
            m->assumed[m->assumed_count++] = (*v)->ref;
        }
    }
    require(count <= c->payment_count);
    take_lines(m, lines, count);
    match_doubles_list(m);
}

bool match_explains(const struct match *m, const struct match_booking *b)
{
    const struct movement *v = duplicates_find(m, match_doubles_ref(m, b->who, b->ref));
    return v != NULL && v->explained;
}

bool match_is_before_floor(const struct match *m, const struct match_booking *b)
{
    const struct movement *v = duplicates_find(m, match_doubles_ref(m, b->who, b->ref));
    return (v != NULL && v->entry != NULL ? v->entry->day : b->day) < m->floor;
}

bool match_was_kept(const struct match_step *s)
{
    const struct listing *l = s->movement->listings;
    while (l != NULL && !l->first->kept) {
        l = l->next;
    }
    return l != NULL;
}

void match_done(struct match *m)
{
    struct map *const maps[] = MAPS_OF(m);
    for (size_t i = 0; i < sizeof maps / sizeof *maps; i++) {
        map_done(maps[i]);
    }
    match_payer_done(m);
    free(m->steps);
    free(m->left);
    free(m->decisions);
    free(m->skipped_earlier);
    free(m->transfers);
    arena_done(&m->arena);
}
