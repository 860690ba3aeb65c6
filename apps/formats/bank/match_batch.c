#include "apps/formats/bank/match_batch.h"

#include <stdlib.h>

#include "apps/formats/bank/match_keys.h"
#include "apps/formats/bank/shares.h"
#include "base/mem.h"
#include "base/scoped.h"

enum {
    NEAR_DAYS = 10,   /* monthly batches have equal totals */
    SUMS_MAX = 65536, /* of rejected orders that are tried */
};

bool match_is_near_due(const struct match_order *o, int32_t day)
{
    return abs(o->due - day) <= NEAR_DAYS;
}

struct match_order *match_batch_end(const struct match *m, struct match_order *batch)
{
    struct match_order *o = batch;
    while (o < m->orders + m->order_count && strcmp(o->batch, batch->batch) == 0) {
        o++;
    }
    return o;
}

/* ---- totals ---- */

/* Whether some of the rejected orders add up to `cents`. A bank may treat each one differently. */
static bool is_rejected_sum(const struct match_order *first, const struct match_order *end,
                            int64_t cents)
{
    SCOPED_FREE int64_t *sums = mem_new(SUMS_MAX, sizeof *sums);
    SCOPED(map) known = {0};
    size_t count = 1;
    int64_t all = 0;
    for (const struct match_order *o = first; o < end; o++) {
        all += match_is_rejected(o) ? o->cents : 0;
    }
    if (cents == all || llabs(cents) > llabs(all)) {
        return cents == all;
    }
    for (const struct match_order *o = first; o < end; o++) {
        for (size_t i = match_is_rejected(o) ? count : 0; i-- > 0 && count < SUMS_MAX;) {
            const int64_t sum = sums[i] + o->cents;
            if (sum == cents) {
                return true;
            }
            if (llabs(sum) < llabs(cents) &&
                map_put(&known, bytes_of(&sum, sizeof sum), sums) == NULL) {
                sums[count++] = sum;
            }
        }
    }
    return false;
}

static bool is_executed(struct match *m, const struct match_item *item, const struct match_order *o,
                        bool with_withdrawn)
{
    return o->state == MATCH_OPEN || (with_withdrawn && o->state == MATCH_WITHDRAWN &&
                                      o->rejection == NULL && !shares_has_order(m, item, o));
}

static int64_t executed_cents(struct match *m, const struct match_item *item,
                              struct match_order *batch, bool with_withdrawn)
{
    const struct match_order *end = match_batch_end(m, batch);
    int64_t cents = 0;
    for (const struct match_order *o = batch; o < end; o++) {
        cents += is_executed(m, item, o, with_withdrawn) ? o->cents : 0;
    }
    return cents;
}

static bool fits(struct match *m, const struct match_item *item, struct match_order *batch,
                 int64_t executed)
{
    return (batch->cents > 0) == (item->cents > 0) &&
           (executed == item->cents ||
            is_rejected_sum(batch, match_batch_end(m, batch), item->cents - executed));
}

struct match_order *match_find_batch(struct match *m, const struct match_item *item)
{
    struct match_order *found = NULL;
    struct bytes name;
    void *value = NULL;
    for (size_t at = 0; map_next(&m->by_batch, &at, &name, &value);) {
        struct match_order *batch = value;
        if (!match_is_near_due(batch, item->line->day)) {
            continue;
        }
        const int64_t open = executed_cents(m, item, batch, false);
        if ((open != 0 || item->is_rest) && fits(m, item, batch, open)) {
            if (found != NULL) {
                return NULL;
            }
            found = batch;
        }
    }
    return found;
}

/* ---- rejected orders ---- */

static void await_take_backs(struct match *m, struct match_item *item, struct match_order *batch)
{
    const struct match_order *end = match_batch_end(m, batch);
    item->why = arena_printf(&m->arena,
                             "it is the share of rejected orders in the batch %s; import the "
                             "statement on which the bank takes it back",
                             batch->batch);
    map_put(&m->credits, bytes_text(batch->batch), item);
    for (const struct match_order *o = batch; o < end; o++) {
        if (match_is_rejected(o)) {
            match_name(m, item, o->holder);
        }
    }
}

void match_await_take_back(struct match *m, struct match_item *item, const struct match_order *o)
{
    item->why = arena_printf(&m->arena,
                             "it is the rejected order %s; import the statement on which the bank "
                             "takes it back",
                             o->id);
    map_put(&m->credits, bytes_text(o->id), item);
}

bool match_cancel_rejected(struct match *m, struct match_item *item, const struct match_order *o)
{
    struct match_item *own = map_get(&m->credits, bytes_text(o->id));
    struct match_item *credit = own != NULL ? own : map_get(&m->credits, bytes_text(o->batch));
    struct match_order *batch = map_get(&m->by_batch, bytes_text(o->batch));
    if (credit == NULL || credit->is_assigned || llabs(credit->cents) < llabs(o->cents)) {
        return false;
    }
    const size_t first = m->step_count;
    (void)shares_set_aside(m, own != NULL ? own : shares_item_of_order(m, credit, o),
                           SHARE_REJECTED, o->cents);
    shares_set_aside(m, item, SHARE_REJECTED, -o->cents)->order = o;
    shares_join(m, first);
    struct match_item *rest = shares_settle(m, credit, o->cents);
    if (rest != NULL) {
        await_take_backs(m, rest, batch);
    }
    return true;
}

/* ---- booking ---- */

bool match_take_batch(struct match *m, struct match_item *item, struct match_order *batch,
                      bool has_id)
{
    const int64_t open = executed_cents(m, item, batch, false);
    const int64_t all = has_id ? executed_cents(m, item, batch, true) : open;
    const bool fits_open = fits(m, item, batch, open);
    const bool fits_all = all != open && fits(m, item, batch, all);
    if (fits_open == fits_all) {
        return false;
    }
    const struct match_order *end = match_batch_end(m, batch);
    for (struct match_order *o = batch; o < end; o++) {
        if (is_executed(m, item, o, fits_all)) {
            shares_carry_out(m, shares_item_of_order(m, item, o), o);
        }
    }
    const int64_t cents = fits_all ? all : open;
    struct match_item *rest = cents == 0 ? item : shares_settle(m, item, cents);
    if (rest != NULL) {
        await_take_backs(m, rest, batch);
    }
    return true;
}
