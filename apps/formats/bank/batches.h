/* The totals of the batches of a struct match, kept current while orders are booked and undone. */
#ifndef APPS_FORMATS_BANK_BATCHES_H
#define APPS_FORMATS_BANK_BATCHES_H

#include "apps/formats/bank/match.h"

struct batch {
    struct match_order *first, *end;
    int64_t open_cents, rejected_cents;
    int64_t withdrawn_cents;   /* without the rejected ones */
    struct match_item *credit; /* of its rejected orders, while that waits; or NULL */

    /* Private. */
    struct map sums;
    bool has_sums, has_any_sum;
};

void batches_index(struct match *m);
void batches_done(struct match *m);

/* Returns NULL for NULL. */
struct batch *batches_of(const struct match *m, const struct match_order *o);

/* The index in m->batches of the first that is due on that day or later. */
size_t batches_due_from(const struct match *m, int32_t day);

/* `ref` is that of its booking, or NULL if the order is open again. */
void batches_set_booking(struct match *m, struct match_order *o, const char *ref);

/* Whether some of the rejected orders add up to `cents`. A bank may treat each one differently.
 * If they have too many sums to list, any amount up to their total counts. */
bool batches_is_rejected_sum(struct batch *b, int64_t cents);

static inline bool match_is_rejected(const struct match_order *o)
{
    return o->state == MATCH_WITHDRAWN && o->rejection != NULL;
}

#endif
