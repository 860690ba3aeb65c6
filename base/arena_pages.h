/* For arenas that live long and no longer grow. */
#ifndef BASE_ARENA_TRIM_H
#define BASE_ARENA_TRIM_H

#include "base/arena.h"

/* Returns the unused pages at the end of each chunk to the kernel: they are resident if malloc has
 * recycled them. The arena stays usable. */
void arena_trim(struct arena *a);

#endif
