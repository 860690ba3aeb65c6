/* For arenas that are filled once and then live long. */
#ifndef BASE_ARENA_PAGES_H
#define BASE_ARENA_PAGES_H

#include "base/arena.h"

/* Gives an empty arena `size` bytes in pages of its own, which take memory only once written. What
 * does not fit comes from the heap as usual. */
void arena_reserve_pages(struct arena *a, size_t size);

/* Returns the unused pages to the kernel and makes the others read-only. Afterwards the arena can
 * only be read and freed. */
void arena_freeze(struct arena *a);

/* The read-only pages of a frozen arena. Empty for any other. */
struct bytes arena_frozen_pages(const struct arena *a);

#endif
