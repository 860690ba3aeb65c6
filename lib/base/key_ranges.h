/* A set of byte strings, stored as disjoint ranges in an arena. A reader of an ordered store
 * records here what it has passed, so that it passes each run of deleted keys only once. */
#ifndef BASE_KEY_RANGES_H
#define BASE_KEY_RANGES_H

#include "base/buf.h"
#include "base/tree.h"

/* The caller sets tree.arena and zeroes the rest. */
struct key_ranges {
    struct tree tree; /* from a range's first key to its end; merged ranges are dead nodes */
};

/* Adds the keys from `from` (included) to `until` (excluded), and copies both. */
void key_ranges_add(struct key_ranges *r, struct bytes from, struct bytes until);

/* The least key at or after `key` that is not in the set: itself, or a view into the arena. */
struct bytes key_ranges_skip(const struct key_ranges *r, struct bytes key);

bool key_ranges_contain(const struct key_ranges *r, struct bytes key);

/* Sets *ret to the least key above all keys with the prefix; empty if there is none. */
void key_prefix_end(struct bytes prefix, struct buf *ret);

#endif
