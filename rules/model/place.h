/* A place refers to an account, or to rows of a table, by a name and keys.
 *
 *   wallet[c01]    supply[2026-07-01, "a, b"]    fund
 *   ["wallet","a \"b\", c"]
 *
 * The first form is for people: blanks around a key are dropped, double quotes keep them and
 * commas, and there are no escapes. The second one is JSON and names every text. Pure. */
#ifndef RULES_MODEL_PLACE_H
#define RULES_MODEL_PLACE_H

#include "base/arena.h"
#include "base/buf.h"
#include "base/limits.h"

struct rules_place {
    struct bytes name;
    struct bytes keys[RULES_KEYS_MAX]; /* numbers and Booleans as text */
    uint32_t count;
};

/* Parses a place. Returns false if the text has neither form. The views are into the text or the
 * arena, which needs 64 bytes for each byte of the text. */
bool rules_place_read(struct bytes text, struct arena *arena, struct rules_place *ret);

/* Appends the form in JSON. */
void rules_place_print(struct bytes name, const struct bytes *keys, size_t count, struct buf *out);

#endif
