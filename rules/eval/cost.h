/* Static bounds (section 12): one walk over the tree with the declared maxima in place of real
 * sizes. What the evaluator charges is never more. All sums saturate. */
#ifndef RULES_COST_H
#define RULES_COST_H

#include "rules/model/program.h"

struct compile;

/* The frozen table of steps (12.1). The walk bounds with it, the evaluator charges by it. Every
 * node, statement, place and turn of a loop is one step besides. */
enum {
    COST_ROW = 50,      /* a row or balance that is read; each row of a scan */
    COST_LOOK_UP = 4,   /* a tally, or a term on a date */
    COST_LIST_PAIR = 4, /* two items of lists that are compared */
    COST_EFFECT = 100,  /* a row that is written, emit, schedule */
    COST_POSTING = 200, /* transfer, issue, retire */
    COST_TALLY_ADD = 5,
    COST_APPORTION = 20,
    COST_CLEAR = 40,
    COST_SORTED = 8, /* an item of either, besides the logarithm */
    COST_TEXT = 16,  /* octets of a text for a step */
};

/* The steps of a text that is an argument, or the shorter side of a comparison. */
static inline int64_t cost_text(size_t size)
{
    return 1 + (int64_t)(size / COST_TEXT);
}

/* The steps of n items in apportion or clear: n (8 + the ceiling of log2 n). */
static inline int64_t cost_sorted(size_t n)
{
    int64_t log = 0;
    for (size_t power = 1; power < n; power *= 2) {
        log++;
    }
    return (int64_t)n * (COST_SORTED + log);
}

/* The steps of putting n items in order by keys of a type. */
static inline int64_t cost_sort(const struct type *key, size_t n)
{
    return cost_sorted(n) * (type_is_text(key) ? cost_text(key->size_max) : 1);
}

struct rules_bound cost_event(const struct compile *c, const struct event *e);

/* The expressions of a step of a test; the event of a `when` has its own bound. */
struct rules_bound cost_step(const struct compile *c, const struct step *s);

/* Greatest canonical JSON and greatest size in memory of a value of the type. */
int64_t cost_json(const struct rules_registry *registry, const struct type *t);
int64_t cost_size(const struct type *t);

#endif
