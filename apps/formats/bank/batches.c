#include "apps/formats/bank/batches.h"

#include <stdlib.h>

#include "base/mem.h"
#include "base/scoped.h"

enum { SUMS_MAX = 65536 };

static int by_due_day(const void *left, const void *right)
{
    const struct match_order *a = ((const struct batch *)left)->first;
    const struct match_order *b = ((const struct batch *)right)->first;
    return a->due != b->due ? (a->due > b->due) - (a->due < b->due) : (a > b) - (a < b);
}

static bool begins_batch(const struct match *m, size_t index)
{
    return index == 0 || strcmp(m->orders[index - 1].batch, m->orders[index].batch) != 0;
}

static void add_order(struct batch *b, struct match_order *o)
{
    b->end = o + 1;
    if (o->state == MATCH_OPEN) {
        b->open_cents += o->cents;
    } else if (match_is_rejected(o)) {
        b->rejected_cents += o->cents;
    } else if (o->state == MATCH_WITHDRAWN) {
        b->withdrawn_cents += o->cents;
    }
}

void batches_index(struct match *m)
{
    size_t count = 0;
    for (size_t i = 0; i < m->order_count; i++) {
        count += begins_batch(m, i);
    }
    m->batches = arena_new(&m->arena, count + 1, sizeof *m->batches);
    m->batch_of = (struct batch **)arena_new(&m->arena, m->order_count + 1, sizeof(struct batch *));
    for (size_t i = 0; i < m->order_count; i++) {
        if (begins_batch(m, i)) {
            m->batches[m->batch_count++].first = &m->orders[i];
        }
        add_order(&m->batches[m->batch_count - 1], &m->orders[i]);
    }
    qsort(m->batches, count, sizeof *m->batches, by_due_day);
    for (struct batch *b = m->batches; b < m->batches + count; b++) {
        for (const struct match_order *o = b->first; o < b->end; o++) {
            m->batch_of[o - m->orders] = b;
        }
    }
}

void batches_done(struct match *m)
{
    for (size_t i = 0; i < m->batch_count; i++) {
        map_done(&m->batches[i].sums);
    }
}

struct batch *batches_of(const struct match *m, const struct match_order *o)
{
    return o == NULL ? NULL : m->batch_of[o - m->orders];
}

size_t batches_due_from(const struct match *m, int32_t day)
{
    size_t low = 0;
    for (size_t high = m->batch_count; low < high;) {
        const size_t middle = low + ((high - low) / 2);
        if (m->batches[middle].first->due < day) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

void batches_set_booking(struct match *m, struct match_order *o, const char *ref)
{
    batches_of(m, o)->open_cents += ref == NULL ? o->cents : -o->cents;
    o->state = ref == NULL ? MATCH_OPEN : MATCH_BOOKED;
    o->ref = ref == NULL ? "" : ref;
}

/* ---- rejected orders ---- */

static int by_amount(const void *left, const void *right)
{
    const int64_t a = *(const int64_t *)left;
    const int64_t b = *(const int64_t *)right;
    return (a > b) - (a < b);
}

/* An amount that repeats can only add to the sums that it has just made. */
static void list_sums(struct batch *b)
{
    SCOPED_FREE int64_t *amounts = mem_new((size_t)(b->end - b->first), sizeof *amounts);
    SCOPED_FREE int64_t *sums = mem_new(SUMS_MAX, sizeof *sums);
    size_t amount_count = 0;
    size_t count = 1;
    for (const struct match_order *o = b->first; o < b->end; o++) {
        if (match_is_rejected(o)) {
            amounts[amount_count++] = o->cents;
        }
    }
    qsort(amounts, amount_count, sizeof *amounts, by_amount);
    for (size_t i = 0, known = 0; i < amount_count && count < SUMS_MAX; i++) {
        const size_t from = i > 0 && amounts[i] == amounts[i - 1] ? known : 0;
        known = count;
        for (size_t k = from; k < known && count < SUMS_MAX; k++) {
            const int64_t sum = sums[k] + amounts[i];
            if (map_put(&b->sums, bytes_of(&sum, sizeof sum), b) == NULL) {
                sums[count++] = sum;
            }
        }
    }
    b->has_sums = true;
    b->has_any_sum = count == SUMS_MAX;
}

bool batches_is_rejected_sum(struct batch *b, int64_t cents)
{
    if (cents == 0 || cents == b->rejected_cents) {
        return true;
    }
    if ((cents > 0) != (b->rejected_cents > 0) || llabs(cents) > llabs(b->rejected_cents)) {
        return false;
    }
    if (!b->has_sums) {
        list_sums(b);
    }
    return b->has_any_sum || map_get(&b->sums, bytes_of(&cents, sizeof cents)) != NULL;
}
