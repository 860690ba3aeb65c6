#include "apps/formats/bank/match_words.h"

#include <stdlib.h>

#include "apps/formats/bank/match_batch.h"
#include "apps/formats/bank/match_recall.h"
#include "apps/formats/bank/match_returns.h"
#include "apps/formats/bank/returns.h"

static struct share_place place_of(const struct match_item *item)
{
    return (struct share_place){item->part, item->is_rest};
}

static bool is_return_of(const struct match_item *item, const struct match_order *o)
{
    return (o->cents > 0) != (item->cents > 0);
}

static struct batch *batch_named(const struct match *m, const char *name)
{
    return name == NULL ? NULL : batches_of(m, map_get(&m->by_batch, bytes_text(name)));
}

/* ---- the item of a word ---- */

struct standing {
    int64_t cents; /* of its shares */
    size_t count;
    int64_t waiting_cents;
    size_t waiting_count;
};

static struct standing standing_of(struct match *m, struct bank_line *line,
                                   struct share_place place)
{
    const size_t first = m->item_count;
    struct standing found = {0};
    for (const struct share *s = line->shares; s != NULL; s = s->next) {
        if (s->kind != SHARE_UNDECIDED && share_is_within(s->ref, place)) {
            found.cents += s->cents;
            found.count++;
        }
    }
    shares_find_items(m, line, place.part);
    for (; m->item_count > first; m->item_count--) {
        const struct match_item *item = m->items[m->item_count - 1];
        if (share_is_within(item->name, place)) {
            found.waiting_cents += item->cents;
            found.waiting_count++;
        }
    }
    return found;
}

static bool sees_all_shares(struct match *m, struct bank_line *line)
{
    if (shares_are_complete(line)) {
        return true;
    }
    m->failure = line->booked_in != NULL
                     ? arena_printf(&m->arena, "%s has a share in %s; add --with %s", line->name,
                                    line->booked_in, line->booked_in)
                     : arena_printf(&m->arena,
                                    "the bookings of %s do not add up to it; they may "
                                    "lie before the retention floor",
                                    line->name);
    return false;
}

void match_strike(struct match *m, struct bank_line *line)
{
    const size_t first = m->step_count;
    if (sees_all_shares(m, line)) {
        shares_undo(m, shares_new_item(m, line, (struct share_place){0}, line->cents));
        shares_join(m, first);
    }
}

/* ---- whether a word changes anything ---- */

static bool is_in_split(const struct share *s, const struct match_word *w)
{
    for (size_t i = 0; i < w->share_count && s->kind == SHARE_BOOKED; i++) {
        if (strcmp(w->shares[i].who, s->booked->booking.who) == 0 &&
            w->shares[i].cents == llabs(s->cents)) {
            return true;
        }
    }
    return false;
}

static bool has_order_in(struct match *m, const struct share *s, const char *batch)
{
    const struct order_link *l = shares_orders_of(m, s->booked->booking.who);
    while (l != NULL && (l->order->cents != s->cents || strcmp(l->order->batch, batch) != 0)) {
        l = l->next;
    }
    return l != NULL;
}

/* An order that was not open is booked as its party's own payment. */
static bool is_of_named_order(struct match *m, const struct share *s, const char *name)
{
    const struct match_order *own = share_order(s);
    const struct match_order *named = map_get(&m->by_id, bytes_text(name));
    if (own != NULL) {
        return own == named || strcmp(own->batch, name) == 0 ||
               (named != NULL && s->cents != own->cents &&
                match_returns_in_place_of(m, own, named));
    }
    if (named != NULL) {
        const struct booked *b = s->booked->return_of != NULL ? s->booked->return_of : s->booked;
        return named->state != MATCH_OPEN && named->cents == b->booking.cents &&
               strcmp(named->who, b->booking.who) == 0;
    }
    const struct batch *batch = batch_named(m, name);
    return batch != NULL && batch->open_cents == 0 && s->booked->return_of == NULL &&
           (share_place_of(s->ref).part > 0 || s->line->details.is_itemized) &&
           has_order_in(m, s, name);
}

static bool agrees(struct match *m, const struct share *s, const struct match_word *w)
{
    if (w->undo) {
        return s->kind == SHARE_UNDECIDED;
    }
    if (w->share_count > 0) {
        return is_in_split(s, w);
    }
    if (w->to == NULL) {
        return s->kind == SHARE_UNRELATED;
    }
    if (s->rejected != NULL) {
        return strcmp(s->rejected->who, w->to) == 0 ? s->cents != s->rejected->cents
                                                    : is_of_named_order(m, s, w->to);
    }
    if (s->kind != SHARE_BOOKED) {
        return s->kind == SHARE_ENTERED && strcmp(s->booked_as, w->to) == 0;
    }
    return strcmp(s->booked->booking.who, w->to) == 0 || is_of_named_order(m, s, w->to);
}

/* Her own transfer was taken for her direct debit, which the word makes open again. */
static bool frees_order(const struct match_item *item, const struct share *s,
                        const struct match_word *w)
{
    const struct camt_payment *p = item->payment;
    const bool is_transfer = p->cents > 0 && p->mandate[0] == '\0' && p->end_to_end[0] == '\0' &&
                             !p->ordered && !return_is_claimed(p);
    const struct match_order *o = share_order(s);
    return is_transfer && o != NULL && o->cents == p->cents && share_place_of(s->ref).part == 0 &&
           w->to != NULL && strcmp(w->to, o->who) == 0;
}

/* Command lines are repeated. The fee in a return is no part of the decision on it, and neither is
 * the share of rejected orders in a batch. */
static bool is_carried_out(struct match *m, const struct match_item *item,
                           const struct match_word *w, struct standing now)
{
    const struct batch *batch = batch_named(m, w->to);
    bool may_have_rest =
        batch != NULL && batch->open_cents == 0 && !is_return_of(item, batch->first);
    bool has_others = now.waiting_count > 0 && !w->undo;
    size_t count = 0;
    for (const struct share *s = item->line->shares; s != NULL; s = s->next) {
        if (!share_is_within(s->ref, place_of(item))) {
            continue;
        }
        if (agrees(m, s, w) && !frees_order(item, s, w)) {
            const struct match_order *o = share_order(s);
            may_have_rest |= o != NULL ? s->cents != o->cents
                                       : s->booked != NULL && s->booked->return_of != NULL;
            count++;
        } else if (share_place_of(s->ref).is_rest && !item->is_rest) {
            has_others = true;
        } else if (s->kind != SHARE_REJECTED || batch == NULL) {
            return false;
        }
    }
    if (w->share_count > 0) {
        return count == w->share_count && !has_others;
    }
    return count > 0 && (!has_others || may_have_rest);
}

/* ---- new shares ---- */

static void take_split(struct match *m, struct match_item *item, const struct match_word *w)
{
    char amounts[2][SEPA_AMOUNT_SIZE];
    int64_t cents = 0;
    for (size_t i = 0; i < w->share_count; i++) {
        cents += w->shares[i].cents;
    }
    if (cents != llabs(item->cents)) {
        item->why = arena_printf(&m->arena, "the shares add up to %s, but it is for %s",
                                 sepa_amount(cents, amounts[0]),
                                 sepa_amount(llabs(item->cents), amounts[1]));
        return;
    }
    for (size_t i = 0; i < w->share_count; i++) {
        (void)shares_book(m, item, w->shares[i].who,
                          item->cents > 0 ? w->shares[i].cents : -w->shares[i].cents);
    }
    item->is_assigned = true;
}

static void assign_to_order(struct match *m, struct match_item *item, struct match_order *o)
{
    char amount[SEPA_AMOUNT_SIZE];
    if (is_return_of(item, o)) {
        match_take_return(m, item, o);
    } else if (o->cents != item->cents) {
        item->why = arena_printf(&m->arena, "the order %s is for %s; name its party instead", o->id,
                                 sepa_amount(llabs(o->cents), amount));
    } else {
        shares_carry_out(m, item, o);
        item->is_assigned = true;
    }
}

/* The bank has executed orders that are not open, such as a file for the second time. */
static bool repeat_batch(struct match *m, struct match_item *item, const struct batch *b)
{
    int64_t booked = 0;
    int64_t all = 0;
    for (const struct match_order *o = b->first; o < b->end; o++) {
        booked += o->state == MATCH_BOOKED ? o->cents : 0;
        all += o->cents;
    }
    item->is_assigned = booked == item->cents || all == item->cents;
    for (struct match_order *o = b->first; o < b->end && item->is_assigned; o++) {
        if (all == item->cents || o->state == MATCH_BOOKED) {
            shares_carry_out(m, shares_item_of_order(m, item, o), o);
        }
    }
    return item->is_assigned;
}

static void assign_to_batch(struct match *m, struct match_item *item, struct batch *b)
{
    if (is_return_of(item, b->first)) {
        match_return_batch(m, item, b);
    } else if (match_take_batch(m, item, b, true) && (item->is_assigned || item->is_rest)) {
        item->is_assigned = true; /* also if all of a rest waits for take-backs */
    } else if (!repeat_batch(m, item, b)) {
        item->why = arena_printf(&m->arena, "the batch %s has another total", b->first->batch);
    }
}

/* Her oldest open order of that amount, or else a transfer that was withdrawn or booked. */
static struct match_order *find_order(struct match *m, const struct match_item *item,
                                      const char *who)
{
    struct match_order *former = NULL;
    for (const struct order_link *l = shares_orders_of(m, who); l != NULL; l = l->next) {
        struct match_order *o = l->order;
        if (o->cents == item->cents && o->state == MATCH_OPEN) {
            return o;
        }
        if (o->cents == item->cents && o->cents < 0 && match_is_near_due(o, item->line->day)) {
            former = o;
        }
    }
    return former;
}

/* A hold belongs to an order. Without one, her next debit would take this money again. */
static bool needs_end_of_mandate(struct match *m, const struct match_item *item, const char *who)
{
    const struct match_contract *c = &m->contracts[match_contract_of(m, who)];
    const struct sepa_holder *holder = map_get(&c->by_party, bytes_text(match_bare(m, who)));
    return item->cents < 0 && !item->is_rest && return_is_claimed(item->payment) &&
           holder != NULL && holder->mandate[0] != '\0' &&
           sepa_hold_of(item->payment->reason) != SEPA_HOLD_NONE;
}

static void assign_to_party(struct match *m, struct match_item *item, const char *who)
{
    const struct camt_payment *p = item->payment;
    const bool is_order = item->cents < 0 || p->mandate[0] != '\0' || p->ordered;
    struct match_order *o = NULL;
    if (return_is_claimed(p) && !item->is_rest) {
        o = match_find_returned(m, item, shares_orders_of(m, who));
        if (item->suggestion != NULL) {
            item->why = arena_printf(&m->arena, "%s; name the order", item->why);
            return;
        }
    } else if (is_order && !item->is_rest) {
        o = find_order(m, item, who);
    }
    if (o != NULL) {
        assign_to_order(m, item, o);
    } else if (needs_end_of_mandate(m, item, who)) {
        item->why =
            arena_printf(&m->arena,
                         "its reason %s ends the debits of %s, but she has no order of its "
                         "amount to hold; name the order, or remove her mandate from the list",
                         p->reason, who);
    } else {
        (void)shares_book(m, item, who, item->cents);
        item->is_assigned = true;
    }
}

static void link_to_bookings(struct match *m, struct match_item *item, struct bank_line *entered)
{
    char amount[SEPA_AMOUNT_SIZE];
    if (entered->account != NULL || entered->is_linked || item->line->account == NULL) {
        item->why = arena_printf(&m->arena, "%s belongs to a line already", entered->name);
    } else if (entered->cents != item->cents) {
        item->why = arena_printf(&m->arena, "%s is for %s", entered->name,
                                 sepa_amount(entered->cents, amount));
    } else {
        shares_set_aside(m, item, SHARE_ENTERED, item->cents)->booked_as = entered->name;
        item->line->shares->booked_as = entered->name;
        item->is_assigned = entered->is_linked = true;
    }
}

static void assign(struct match *m, struct match_item *item, const struct match_word *w)
{
    struct match_order *order = map_get(&m->by_id, bytes_text(w->to));
    struct batch *batch = batch_named(m, w->to);
    struct bank_line *entered = map_get(&m->by_name, bytes_text(w->to));
    if (order != NULL) {
        assign_to_order(m, item, order);
    } else if (batch != NULL) {
        assign_to_batch(m, item, batch);
    } else if (!w->names_booking) {
        assign_to_party(m, item, w->to);
    } else if (entered != NULL) {
        link_to_bookings(m, item, entered);
    } else {
        item->why = arena_printf(&m->arena, "%s was booked on a much earlier day", w->to);
    }
}

static void take_new_shares(struct match *m, struct match_item *item, const struct match_word *w)
{
    if (w->share_count > 0) {
        take_split(m, item, w);
    } else if (w->to != NULL) {
        assign(m, item, w);
    } else {
        if (item->line->account != NULL) {
            (void)shares_set_aside(m, item, w->undo ? SHARE_UNDECIDED : SHARE_UNRELATED,
                                   item->cents);
        }
        item->is_assigned = true;
    }
}

/* ---- the act ---- */

static void mark_rebooked(struct match *m, size_t first, size_t booked_from)
{
    for (size_t i = first; i < booked_from && m->step_count - booked_from <= MATCH_SHARES_MAX;
         i++) {
        struct match_step *undo = &m->steps[i];
        int64_t cents = undo->booking.cents;
        for (size_t k = booked_from; k < m->step_count && undo->action == MATCH_UNDO; k++) {
            const struct match_booking *again = &m->steps[k].booking;
            cents +=
                again->who != NULL && strcmp(again->who, undo->booking.who) == 0 ? again->cents : 0;
        }
        undo->is_rebooked = undo->booking.cents < 0 && cents >= 0;
    }
}

static bool makes_return(const struct match *m, const struct match_item *item,
                         const struct match_word *w)
{
    if (w->to == NULL || w->names_booking || item->is_rest) {
        return false;
    }
    const struct match_order *o = map_get(&m->by_id, bytes_text(w->to));
    o = o != NULL ? o : map_get(&m->by_batch, bytes_text(w->to));
    return o != NULL ? is_return_of(item, o) : return_is_claimed(item->payment);
}

static void carry_out(struct match *m, struct match_item *item, const struct match_word *w)
{
    const size_t first = m->step_count;
    const size_t first_item = m->item_count;
    shares_undo(m, item);
    const size_t booked_from = m->step_count;
    take_new_shares(m, item, w);
    m->item_count = first_item; /* the keys see to a rest */
    if (!item->is_assigned) {
        m->failure = arena_printf(&m->arena, "%s: %s", w->ref, item->why);
    }
    mark_rebooked(m, first, booked_from);
    shares_join(m, first);
}

/* The reference of a share, such as NAME#r1, stands for its item. */
void match_take_word(struct match *m, struct match_word *w, bool of_returns)
{
    struct bank_line *line = map_get(&m->by_name, match_line_name(w->ref));
    const struct share_place place = share_place_of(w->ref);
    if (line == NULL || line->is_struck || line->is_linked ||
        (line->booked_in != NULL && !sees_all_shares(m, line))) {
        return;
    }
    const struct standing now = standing_of(m, line, place);
    struct match_item *item = shares_new_item(m, line, place, now.cents + now.waiting_cents);
    item->is_decided = true;
    match_recall(m, item);
    if (now.count + now.waiting_count == 0 || (line->is_reserved && place.is_rest)) {
        return;
    }
    if (makes_return(m, item, w) != of_returns) {
        line->is_reserved |= !of_returns;
        return;
    }
    w->is_used = true;
    line->is_reserved &= !of_returns;
    if (!is_carried_out(m, item, w, now) && (now.count == 0 || sees_all_shares(m, line))) {
        carry_out(m, item, w);
    }
}
