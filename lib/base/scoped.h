/* Locals that are released when their block ends, so that TRY may follow them:
 *
 *     SCOPED(signers) keys = {0};    calls signers_done(&keys)
 *     SCOPED_FREE char *text = ...;  calls free(text)
 *     json_auto_t *list = ...;       jansson's own; calls json_decref(list)
 *
 * Always give such a local an initial value, and never jump past its declaration. */
#ifndef BASE_SCOPED_H
#define BASE_SCOPED_H

#include <stdlib.h>

#include "base/arena.h"
#include "base/buf.h"

#define SCOPED(type) __attribute__((cleanup(type##_done))) struct type
#define SCOPED_FREE __attribute__((cleanup(scoped_free)))

static inline void scoped_free(const void *variable)
{
    free(*(void *const *)variable);
}

/* Initial values for a scoped arena or buffer. Neither allocates yet. */
static inline struct arena arena_empty(size_t size_max)
{
    struct arena a;
    arena_init(&a, size_max);
    return a;
}

static inline struct buf buf_empty(size_t size_max)
{
    struct buf b;
    buf_init(&b, size_max);
    return b;
}

#endif
