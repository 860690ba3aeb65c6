/* Detects clock skew from the wall clock times that nodes send with their alarms.
 *
 *   one far from the median, most others near it --> the alarm names that node
 *   too few agree (two clocks, two times)        --> the alarm says only that they differ
 *
 * Used for alarms only. A leader's timestamps are bounded by consensus_median_clock, which also
 * covers nodes of older releases. */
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

/* That peer has connected again: its clock may have been set meanwhile. */
void clocks_reconnected(struct node *n, uint64_t id);

/* Each second: raises an alarm for each clock that has been wrong for some seconds. */
void clocks_second(struct node *n);

#endif
