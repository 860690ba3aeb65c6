/* Page-backed allocation, for arenas that are filled once and then live long. */
#ifndef BASE_ARENA_PAGES_H
#define BASE_ARENA_PAGES_H

#include "base/arena.h"

/* Gives an empty arena `size` bytes in pages of its own, which take memory only once written. What
 * does not fit comes from the heap as usual. */
void arena_reserve_pages(struct arena *a, size_t size);

struct arena_mark {
    const struct arena_chunk *chunk;
    size_t at;
};

/* arena_rewind gives up what was allocated since the mark, so that its memory is used again. It
 * still counts towards the limit. */
struct arena_mark arena_mark(const struct arena *a);
void arena_rewind(struct arena *a, struct arena_mark mark);

/* Returns the unused pages to the kernel and makes the others read-only. Afterwards the arena can
 * only be read and freed. */
void arena_freeze(struct arena *a);

/* The read-only pages of a frozen arena. Empty for any other. */
struct bytes arena_frozen_pages(const struct arena *a);

#endif
