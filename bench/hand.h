/* The floor under a quarter-hour of solar.rules: the same sharing among 150 members and 20
 * producers by hand, in integers, with no rows, trace or effects. */
#ifndef BENCH_HAND_H
#define BENCH_HAND_H

#include <stdint.h>

/* Shares one quarter-hour, whose readings depend on `round`; returns a part of the result, so that
 * it is computed. */
int64_t hand_share(uint64_t round);

#endif
