/* The nodes' wall clocks, as each tells its own with its alarms: which of them is wrong?
 *
 *   one far from the median, most others near it --> that one is wrong, and is named
 *   too few agree to tell (two clocks, two times)  --> they differ; people have to look
 *
 * That is for alarms alone. A leader's stamps are bounded by consensus_median_clock, which also
 * knows the clocks of older builds. */
#ifndef SERVER_MONITOR_CLOCK_SKEW_H
#define SERVER_MONITOR_CLOCK_SKEW_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct node;

enum clock_verdict { CLOCK_WELL, CLOCK_AHEAD, CLOCK_BEHIND, CLOCK_DOUBTFUL };

/* Judges the clock at place i of so many, in any order. The median is the lower one. Pure. */
enum clock_verdict clocks_judge(const uint64_t clocks_ns[], size_t count, size_t i,
                                uint64_t *ret_median_ns);

/* The time by the voters' median and by this node's own clock, whichever is later: what is ahead of
 * it is ahead of the time, also when this node's clock is behind. */
uint64_t clocks_latest(const struct node *n);

/* How far that node's clock is ahead of the median (negative: behind); false: nobody heard it. */
bool clocks_offset(const struct node *n, uint64_t id, int64_t *ret_ns);

/* The leader's clock, but at most 2 s away from the voters' median: the ledger's time only grows,
 * so by a clock that is ahead it would run ahead, and by one that is behind stand still. */
uint64_t clocks_leader(struct node *n);

/* Each second: raises an alarm for each clock that has been wrong for some seconds. */
void clocks_second(struct node *n);

#endif
