/* How long something took: a histogram with four steps an octave, so that a quantile is known
 * within a quarter. Plain data; the owner sees to it that one thread at a time uses it. */
#ifndef STORAGE_LATENCY_H
#define STORAGE_LATENCY_H

#include <stdint.h>

enum { LATENCY_STEPS = 256 };

struct latency {
    uint64_t counts[LATENCY_STEPS];
    uint64_t count, max_ns;
};

/* Counts one duration. */
void latency_add(struct latency *l, uint64_t ns);

/* Counts all durations of another histogram. */
void latency_merge(struct latency *l, const struct latency *other);

/* The same in few steps that people know by heart, as monitoring wants it. */
enum { LATENCY_BUCKETS = 15 };
extern const uint64_t latency_bounds_ns[LATENCY_BUCKETS]; /* 0.25 ms to 10 s, each included */

struct latency_buckets {
    uint64_t counts[LATENCY_BUCKETS + 1]; /* the last one: longer than all bounds */
    uint64_t sum_ns;
};

void latency_count(struct latency_buckets *b, uint64_t ns);

/* An upper bound of what permille of a thousand do not exceed; 0 when nothing was counted. */
uint64_t latency_quantile(const struct latency *l, uint64_t permille);

#endif
