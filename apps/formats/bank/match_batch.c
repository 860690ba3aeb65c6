#include "apps/formats/bank/match_batch.h"

#include <stdlib.h>

#include "apps/formats/bank/shares.h"

enum { NEAR_DAYS = 10 }; /* monthly batches have equal totals */

bool match_is_near_due(const struct match_order *o, int32_t day)
{
    return abs(o->due - day) <= NEAR_DAYS;
}

/* ---- totals ---- */

static bool fits(const struct match_item *item, struct batch *b, int64_t executed)
{
    return (b->first->cents > 0) == (item->cents > 0) &&
           batches_is_rejected_sum(b, item->cents - executed);
}

/* The number of batches that the item fits, and one of them. */
static size_t find_batches(struct match *m, const struct match_item *item, bool must_be_open,
                           struct batch **ret)
{
    size_t count = 0;
    for (struct batch *b = m->batches + batches_due_from(m, item->line->day - NEAR_DAYS);
         b < m->batches + m->batch_count && match_is_near_due(b->first, item->line->day); b++) {
        if ((b->open_cents != 0 || !must_be_open) && fits(item, b, b->open_cents)) {
            *ret = b;
            count++;
        }
    }
    return count;
}

/* An open batch comes first, since it may be the replacement of the rejected one. */
struct batch *match_find_batch(struct match *m, const struct match_item *item)
{
    struct batch *found = NULL;
    size_t count = find_batches(m, item, !item->is_rest, &found);
    if (count == 0 && item->payment->ordered) {
        count = find_batches(m, item, false, &found);
    }
    return count == 1 ? found : NULL;
}

/* An interrupted import may have booked some. */
static bool is_unbooked_withdrawal(struct match *m, const struct match_item *item,
                                   const struct match_order *o)
{
    return o->state == MATCH_WITHDRAWN && o->rejection == NULL &&
           !(item->is_rest && shares_has_order(m, item, o));
}

static int64_t withdrawn_cents(struct match *m, const struct match_item *item,
                               const struct batch *b)
{
    int64_t cents = 0;
    if (!item->is_rest || b->withdrawn_cents == 0) {
        return b->withdrawn_cents;
    }
    for (const struct match_order *o = b->first; o < b->end; o++) {
        cents += is_unbooked_withdrawal(m, item, o) ? o->cents : 0;
    }
    return cents;
}

/* ---- rejected orders ---- */

static void await_take_backs(struct match *m, struct match_item *item, struct batch *b)
{
    item->why = arena_printf(&m->arena,
                             "it is the share of rejected orders in the batch %s; import the "
                             "statement on which the bank takes it back",
                             b->first->batch);
    b->credit = item;
}

bool match_await_take_backs(struct match *m, struct match_item *item, struct batch *b)
{
    if (!fits(item, b, 0)) {
        return false;
    }
    await_take_backs(m, item, b);
    return true;
}

void match_await_take_back(struct match *m, struct match_item *item, const struct match_order *o)
{
    item->why = arena_printf(&m->arena,
                             "it is the rejected order %s; import the statement on which the bank "
                             "takes it back",
                             o->id);
    map_put(&m->credits, bytes_text(o->id), item);
}

void match_forget_credits(struct match *m)
{
    map_done(&m->credits);
    for (size_t i = 0; i < m->batch_count; i++) {
        m->batches[i].credit = NULL;
    }
}

bool match_cancel_rejected(struct match *m, struct match_item *item, const struct match_order *o)
{
    struct batch *b = batches_of(m, o);
    struct match_item *own = map_get(&m->credits, bytes_text(o->id));
    struct match_item *credit = own != NULL ? own : b->credit;
    if (credit == NULL || credit->is_assigned || llabs(credit->cents) < llabs(o->cents) ||
        shares_is_cancelled(m, o) || item->line->account == NULL) {
        return false;
    }
    const size_t first = m->step_count;
    (void)shares_cancel(m, own != NULL ? own : shares_item_of_order(m, credit, o), o, o->cents);
    shares_cancel(m, item, o, -o->cents)->order = o;
    shares_join(m, first);
    struct match_item *rest = shares_settle(m, credit, o->cents);
    if (rest != NULL) {
        await_take_backs(m, rest, b);
    }
    return true;
}

/* ---- booking ---- */

bool match_take_batch(struct match *m, struct match_item *item, struct batch *b, bool has_id)
{
    const int64_t open = b->open_cents;
    const int64_t all = has_id ? open + withdrawn_cents(m, item, b) : open;
    const bool fits_open = fits(item, b, open);
    const bool fits_all = all != open && fits(item, b, all);
    if (fits_open == fits_all) {
        return false;
    }
    const int64_t cents = fits_all ? all : open;
    for (struct match_order *o = b->first; o < b->end && cents != 0; o++) {
        if (o->state == MATCH_OPEN || (fits_all && is_unbooked_withdrawal(m, item, o))) {
            shares_carry_out(m, shares_item_of_order(m, item, o), o);
        }
    }
    struct match_item *rest = cents == 0 ? item : shares_settle(m, item, cents);
    if (rest != NULL) {
        await_take_backs(m, rest, b);
    }
    return true;
}
