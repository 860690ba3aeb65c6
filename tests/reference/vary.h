/* Arguments that differ a little from given ones: a number at a limit, another unit, a text that
 * needs escapes, a list that is shorter or far longer. Most are still of their declared types. */
#ifndef TESTS_REFERENCE_VARY_H
#define TESTS_REFERENCE_VARY_H

#include "rules/model/input.h"
#include "tests/unit/rules/seed.h"

/* A changed copy in the arena; what is unchanged is shared with the original. */
struct raw vary(struct seed *seed, struct raw args, struct arena *arena);

#endif
