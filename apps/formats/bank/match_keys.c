#include "apps/formats/bank/match_keys.h"

#include <stdlib.h>

#include "apps/formats/bank/match_batch.h"
#include "apps/formats/bank/match_convert.h"
#include "apps/formats/bank/match_documents.h"
#include "apps/formats/bank/match_payer.h"
#include "apps/formats/bank/match_returns.h"
#include "apps/formats/bank/returns.h"

static const char WITHOUT_DETAILS[] =
    "this directory has no details of it; import its statement again to see them";

static bool has_direction_of(const struct match_item *item, const struct match_order *o)
{
    return (o->cents > 0) == (item->cents > 0);
}

/* ---- ids ---- */

/* A payer may quote her direct debit in a transfer of her own, which is further money. */
static struct match_order *find_quoted(const struct map *in, const char *id,
                                       const struct match_item *item)
{
    const struct camt_payment *p = item->payment;
    const bool is_transfer = item->cents > 0 && p->iban[0] != '\0' && p->mandate[0] == '\0' &&
                             !p->ordered && !p->untyped;
    struct match_order *o = match_find_named(in, id, p->text);
    return o != NULL && is_transfer && o->cents > 0 ? match_find_id(in, bytes_text(id)) : o;
}

/* An id is a place in a batch, which moves when retention deletes others of its orders. */
static struct match_order *named_order(const struct match *m, const struct match_item *item)
{
    struct match_order *o = find_quoted(&m->by_id, item->payment->end_to_end, item);
    return o != NULL && o->due >= item->line->account->floor ? o : NULL;
}

static struct batch *named_batch(const struct match *m, const struct match_item *item)
{
    const struct camt_payment *p = item->payment;
    const struct match_order *o = find_quoted(&m->by_batch, p->batch, item);
    return batches_of(m, o != NULL ? o : match_find_id(&m->by_batch, bytes_text(p->message)));
}

/* ---- payments ---- */

bool match_wait_if_entered(struct match *m, struct match_item *item, const char *who)
{
    const struct bank_line *entered = match_find_entered(m, item, who);
    const struct match_booking *elsewhere = entered == NULL ? match_find_elsewhere(m, item) : NULL;
    if (entered != NULL) {
        item->why = arena_printf(
            &m->arena, "it may be %s, which has no line; if so, assign it to that", entered->name);
        item->suggestion = entered->name;
    } else if (elsewhere != NULL) {
        item->why =
            arena_printf(&m->arena,
                         "it may be %s, which is booked for %s; if so, skip it, and if that "
                         "contract still uses the account, add --with",
                         elsewhere->ref, elsewhere->who);
    }
    return entered != NULL || elsewhere != NULL;
}

void match_book_unless_entered(struct match *m, struct match_item *item, const char *who)
{
    if (item->is_decided || !match_wait_if_entered(m, item, who)) {
        (void)shares_book(m, item, who, item->cents);
        item->is_assigned = true;
    }
}

static void take_transfer(struct match *m, struct match_item *item)
{
    const char *outside = match_documents_outside(m, item->payment);
    const struct payer payer = match_payer(m, item->payment);
    if (outside != NULL) {
        item->why =
            arena_printf(&m->arena, "it quotes a document of %s; add --with %s", outside, outside);
    } else if (payer.is_by_amount && !item->line->is_new) { /* it may be for a bill paid since */
        item->why = "its text names nothing that the contract knows";
        item->suggestion = payer.who;
    } else if (payer.who != NULL) {
        match_book_unless_entered(m, item, payer.who);
    } else {
        item->why = payer.why;
        item->likely[0] = payer.choices[0];
        item->likely[1] = payer.choices[1];
    }
}

static bool is_own_account(const struct match *m, const char *iban)
{
    for (size_t i = 0; i < m->own_iban_count; i++) {
        if (strcmp(m->own_ibans[i], iban) == 0) {
            return true;
        }
    }
    return false;
}

/* The office may be passing on a payment that it has not booked from the other account. */
static void take_own_transfer(struct match *m, struct match_item *item)
{
    const char *who = item->cents > 0 ? match_payer_by_text(m, item->payment).who : NULL;
    if (who != NULL) {
        item->why = arena_printf(
            &m->arena, "it comes from another account of this contract, but its text names %s",
            who);
    } else {
        (void)shares_set_aside(m, item, SHARE_UNRELATED, item->cents);
        item->is_assigned = true;
    }
}

/* ---- orders ---- */

static void take_order(struct match *m, struct match_item *item, struct match_order *o)
{
    char amount[SEPA_AMOUNT_SIZE];
    if (o->cents != item->cents) {
        item->why = arena_printf(&m->arena, "it names the order %s of %s, which is for %s", o->id,
                                 o->who, sepa_amount(llabs(o->cents), amount));
    } else if (match_is_rejected(o)) {
        match_await_take_back(m, item, o);
    } else if (o->state == MATCH_BOOKED) {
        item->why = arena_printf(&m->arena,
                                 "its order %s is booked already, as %s; if the bank has executed "
                                 "it twice, assign it to that order",
                                 o->id, o->ref);
        (void)match_wait_if_entered(m, item, o->who);
    } else if (o->state == MATCH_OPEN || !match_wait_if_entered(m, item, o->who)) {
        shares_carry_out(m, item, o);
        item->is_assigned = true;
    }
}

static void take_named_batch(struct match *m, struct match_item *item, struct batch *b)
{
    const char *name = b->first->batch;
    if (!has_direction_of(item, b->first)) {
        item->why = arena_printf(&m->arena, "it may return the whole batch %s", name);
        item->suggestion = name;
    } else if (!match_take_batch(m, item, b, true) && !match_wait_if_entered(m, item, NULL)) {
        item->why = arena_printf(&m->arena,
                                 "it names the batch %s, whose open orders have another total; "
                                 "import the bank's status report, or withdraw what it has refused",
                                 name);
    }
}

/* The orders of the item's amount that it may carry out. */
struct candidates {
    struct match_order *open, *rejected;
    size_t open_count;
};

static struct candidates find_candidates(struct match *m, const struct match_item *item)
{
    struct candidates c = {0};
    for (const struct order_link *l = shares_orders_by_account(m, item->payment); l != NULL;
         l = l->next) {
        struct match_order *o = l->order;
        if (o->cents == item->cents && o->state == MATCH_OPEN) {
            c.open = c.open == NULL ? o : c.open;
            c.open_count++;
        } else if (o->cents == item->cents && match_is_rejected(o) &&
                   match_is_near_due(o, item->line->day) && !shares_is_cancelled(m, o)) {
            c.rejected = o;
        }
    }
    /* An open order may be the replacement of the rejected one. */
    if (c.open_count == 1 && c.rejected != NULL &&
        abs(c.rejected->due - item->line->day) < abs(c.open->due - item->line->day)) {
        return (struct candidates){.rejected = c.rejected};
    }
    return c;
}

/* False if the item is no order of the holder of its mandate or account. */
static bool take_by_account(struct match *m, struct match_item *item)
{
    const struct camt_payment *p = item->payment;
    const bool is_order = item->cents < 0 || p->mandate[0] != '\0' || p->ordered;
    if (!is_order && !p->untyped) {
        return false;
    }
    const struct candidates c = find_candidates(m, item);
    if (is_order && c.open_count == 1) {
        take_order(m, item, c.open);
    } else if (is_order && c.open_count > 1) {
        item->why = "its account has several open orders of this amount";
        item->suggestion = c.open->id;
    } else if (is_order && c.rejected != NULL) {
        take_order(m, item, c.rejected);
    } else if (c.open != NULL && match_is_near_due(c.open, item->line->day)) {
        item->why = arena_printf(&m->arena,
                                 "the file does not say whether it is a transfer, or the direct "
                                 "debit %s of %s",
                                 c.open->id, c.open->who);
        item->suggestion = c.open->id;
    } else {
        return false;
    }
    return true;
}

static bool take_batch(struct match *m, struct match_item *item)
{
    const struct camt_payment *p = item->payment;
    struct batch *batch = named_batch(m, item);
    if (batch != NULL) {
        take_named_batch(m, item, batch);
        return true;
    }
    batch = p->ordered && p->iban[0] == '\0' ? match_find_batch(m, item) : NULL;
    return batch != NULL && match_take_batch(m, item, batch, false);
}

static const struct order_link *orders_named_by(struct match *m, const struct camt_payment *p)
{
    const struct order_link *orders = shares_orders_by_account(m, p);
    const char *who = orders == NULL ? match_payer_by_text(m, p).who : NULL;
    return who != NULL ? shares_orders_of(m, who) : orders;
}

static bool is_shown_as_return(struct match *m, const struct match_item *item)
{
    const struct camt_payment *p = item->payment;
    return return_is_claimed(p) || (item->cents < 0 && shares_holders_of(m, p->mandate) != NULL);
}

bool match_may_be_return(struct match *m, const struct match_item *item)
{
    const struct match_order *o = named_order(m, item);
    return is_shown_as_return(m, item) || (o != NULL && !has_direction_of(item, o));
}

static bool take_return(struct match *m, struct match_item *item)
{
    const struct camt_payment *p = item->payment;
    if (!is_shown_as_return(m, item)) {
        return false;
    }
    struct match_order *o = match_find_returned(m, item, orders_named_by(m, p));
    if (o != NULL) {
        match_take_return(m, item, o);
    } else if (item->suggestion == NULL && named_batch(m, item) != NULL) {
        take_named_batch(m, item, named_batch(m, item));
    } else {
        (void)match_wait_if_entered(m, item, NULL);
    }
    return true;
}

/* ---- items ---- */

/* The batch as which a person has booked the rest of the item's line or payment, or NULL. */
static struct batch *find_booked_batch(const struct match *m, const struct match_item *item)
{
    for (const struct share *s = item->line->shares; s != NULL; s = s->next) {
        if (share_order(s) != NULL &&
            share_is_within(s->ref, (struct share_place){item->part, false})) {
            return batches_of(m, share_order(s));
        }
    }
    return NULL;
}

static void take_rest(struct match *m, struct match_item *item)
{
    if (item->is_fee) {
        match_take_fee(m, item);
        return;
    }
    struct batch *booked = named_batch(m, item) == NULL ? find_booked_batch(m, item) : NULL;
    if ((booked == NULL || !match_await_take_backs(m, item, booked)) && !take_batch(m, item)) {
        item->why = item->payment->cents == 0
                        ? WITHOUT_DETAILS
                        : "it is what remains of a line that is assigned in part";
    }
}

void match_by_keys(struct match *m, struct match_item *item)
{
    const struct camt_payment *p = item->payment;
    struct match_order *o = named_order(m, item);
    item->suggestion = NULL;
    if (item->is_rest) {
        take_rest(m, item);
    } else if (p->cents == 0) {
        item->why = WITHOUT_DETAILS;
    } else if (p->fee && !p->returned) {
        match_take_fee(m, item);
    } else if (o != NULL) {
        (has_direction_of(item, o) ? take_order : match_take_return)(m, item, o);
    } else if (is_own_account(m, p->iban)) {
        take_own_transfer(m, item);
    } else if (take_return(m, item) || take_by_account(m, item) || take_batch(m, item)) {
        return;
    } else if (item->cents > 0 && p->mandate[0] == '\0' && !p->ordered) {
        take_transfer(m, item);
    } else if (!match_wait_if_entered(m, item, NULL)) {
        item->why = "no open order has its id, or its account and amount";
    }
}

/* ---- what waits ---- */

/* `who` is a party or bill, without its contract. */
static void add_named(struct match *m, struct match_item *item, const char *who)
{
    /* The orders of a batch, which may be thousands, have each holder once. */
    for (size_t back = 1; back <= item->named_count && back <= MATCH_SHARES_MAX; back++) {
        if (strcmp(item->named[item->named_count - back], who) == 0) {
            return;
        }
    }
    if ((item->named_count & (item->named_count - 1)) == 0) {
        const char **larger =
            (const char **)arena_new(&m->arena, (2 * item->named_count) + 1, sizeof *larger);
        for (size_t i = 0; i < item->named_count; i++) {
            larger[i] = item->named[i];
        }
        item->named = larger;
    }
    item->named[item->named_count++] = who;
}

/* A bank need not say that a line is a batch, or how much of a return is its fee. */
static const char *suggest_by_amount(struct match *m, const struct match_item *item)
{
    const struct camt_payment *p = item->payment;
    const struct match_order *found = NULL;
    if (!return_is_claimed(p)) {
        const struct batch *batch = p->iban[0] == '\0' ? match_find_batch(m, item) : NULL;
        return batch != NULL && batch->open_cents != 0 ? batch->first->batch : NULL;
    }
    for (const struct order_link *l = orders_named_by(m, p); l != NULL; l = l->next) {
        const struct booked *b = shares_booking_of(m, l->order);
        const int64_t fee = -(l->order->cents + item->cents);
        if (b != NULL && !b->booking.undone && !has_direction_of(item, l->order) && fee >= 0 &&
            fee <= RETURN_UNSTATED_CHARGES_CENTS_MAX) {
            found = l->order;
        }
    }
    return found != NULL ? found->id : NULL;
}

void match_describe_credit(struct match *m, const struct batch *b)
{
    for (const struct match_order *o = b->first; o < b->end; o++) {
        if (match_is_rejected(o) && !shares_is_cancelled(m, o)) {
            add_named(m, b->credit, o->holder);
        }
    }
}

struct naming {
    struct match *match;
    struct match_item *item;
};

static void add_named_in_text(void *naming, const struct match_contract *c, const char *who)
{
    const struct naming *n = naming;
    add_named(n->match, n->item, who);
}

void match_describe(struct match *m, struct match_item *item)
{
    const struct camt_payment *p = item->payment;
    if (item->is_rest || (p->fee && !p->returned)) {
        return;
    }
    const struct match_order *o = named_order(m, item);
    const char *const keys[] = {p->mandate, p->iban};
    if (o != NULL) {
        add_named(m, item, o->holder);
    }
    for (size_t i = 0; i < sizeof keys / sizeof *keys; i++) {
        for (const struct holder_link *h = shares_holders_of(m, keys[i]); h != NULL; h = h->next) {
            add_named(m, item, h->party);
        }
    }
    match_payer_each_named(m, p,
                           &(struct name_visitor){add_named_in_text, &(struct naming){m, item}});
    for (size_t i = 0; i < MATCH_LIKELY_MAX && item->likely[i] != NULL; i++) {
        const struct order_link *orders = shares_orders_of(m, item->likely[i]);
        add_named(m, item, match_bare(m, item->likely[i]));
        if (orders != NULL) { /* money for one bill may be set off against the payer's others */
            add_named(m, item, orders->order->holder);
        }
    }
    if (item->suggestion == NULL && o == NULL && !item->is_undecided) {
        item->suggestion = suggest_by_amount(m, item);
    }
    /* Money that went out would become her debt, and may as well have refunded her expenses. */
    const bool is_payment = item->cents > 0 && o == NULL && !return_is_claimed(p);
    if (item->suggestion == NULL && is_payment && item->likely[1] == NULL) {
        item->suggestion = item->likely[0];
    }
}
