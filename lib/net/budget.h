/* Bytes that may be held: of a connection, inside the server's. What does not fit is refused;
 * nothing grows. */
#ifndef NET_BUDGET_H
#define NET_BUDGET_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/require.h"

struct budget {
    size_t used, max;
    struct budget *parent; /* NULL, or one that counts as well */
};

static inline bool budget_take(struct budget *b, size_t size)
{
    for (struct budget *at = b; at != NULL; at = at->parent) {
        require(at->used <= at->max);
        if (size > at->max - at->used) {
            return false;
        }
    }
    for (struct budget *at = b; at != NULL; at = at->parent) {
        at->used += size;
    }
    return true;
}

/* What may be taken now by those who can wait: a quarter is always left for others. */
static inline size_t budget_spare(const struct budget *b)
{
    size_t spare = SIZE_MAX;
    for (; b != NULL; b = b->parent) {
        size_t most = b->max - b->max / 4;
        size_t here = most > b->used ? most - b->used : 0;
        spare = here < spare ? here : spare;
    }
    return spare;
}

static inline void budget_give(struct budget *b, size_t size)
{
    for (struct budget *at = b; at != NULL; at = at->parent) {
        require(size <= at->used);
        at->used -= size;
    }
}

#endif
