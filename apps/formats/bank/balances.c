#include "apps/formats/bank/balances.h"

#include <stdlib.h>

#include "base/mem.h"

enum { GROWTH = 1024 };

void balances_add(struct balances *b, int64_t cents, const int64_t *balance)
{
    const int64_t earlier = b->sum;
    b->sum += cents;
    if (balance == NULL) {
        b->lacks_some = true;
        return;
    }
    if (b->count == 0) {
        b->opening = *balance - b->sum;
        b->closing = *balance + earlier;
    }
    b->not_ascending |= *balance != b->opening + b->sum;
    b->not_descending |= *balance != b->closing - earlier;
    if (b->count % GROWTH == 0) {
        b->before = mem_resize(b->before, b->count + GROWTH, sizeof *b->before);
        b->after = mem_resize(b->after, b->count + GROWTH, sizeof *b->after);
    }
    b->before[b->count] = *balance - cents;
    b->after[b->count++] = *balance;
}

static bool is_in_order(const struct balances *b)
{
    return !b->not_ascending || !b->not_descending;
}

bool balances_find_ends(const struct balances *b, int64_t *ret_opening, int64_t *ret_closing)
{
    if (b->count == 0 || b->lacks_some || !is_in_order(b)) {
        return false;
    }
    *ret_opening = b->not_ascending ? b->closing - b->sum : b->opening;
    *ret_closing = *ret_opening + b->sum;
    return true;
}

static int by_amount(const void *left, const void *right)
{
    const int64_t a = *(const int64_t *)left;
    const int64_t b = *(const int64_t *)right;
    return (a > b) - (a < b);
}

/* In any order, every row but the oldest begins with a balance that another row ends with. */
static bool forms_one_chain(struct balances *b)
{
    size_t linked = 0;
    qsort(b->before, b->count, sizeof *b->before, by_amount);
    qsort(b->after, b->count, sizeof *b->after, by_amount);
    for (size_t i = 0, k = 0; i < b->count && k < b->count;) {
        const int order = by_amount(&b->before[i], &b->after[k]);
        linked += order == 0;
        i += order <= 0;
        k += order >= 0;
    }
    return linked + 1 >= b->count;
}

bool balances_agree(struct balances *b)
{
    return is_in_order(b) || (!b->lacks_some && forms_one_chain(b));
}

void balances_done(struct balances *b)
{
    free(b->before);
    free(b->after);
    *b = (struct balances){0};
}
