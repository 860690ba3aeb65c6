/* Alarms about the clocks that server/clock/ collects.
 *
 *   one node far from the median, most institutions near it --> the alarm names that node
 *   too few agree                                           --> it says only that they differ */
#ifndef SERVER_MONITOR_CLOCK_SKEW_H
#define SERVER_MONITOR_CLOCK_SKEW_H

#include <stdint.h>

#include "server/clock/ledger_time.h"

struct node;

enum clock_verdict { CLOCK_IN_SYNC, CLOCK_AHEAD, CLOCK_BEHIND, CLOCK_DOUBTFUL };

/* Compares one node's clock with the institutions' clocks. Pure. */
enum clock_verdict clock_skew_classify(const struct time_verdict *v, uint64_t clock_ns);

/* Finds how far that node's clock is ahead of the median; negative means behind. Returns false if
 * its clock is not known. */
bool clocks_offset(const struct node *n, uint64_t id, int64_t *ret_ns);

/* Each second, after clocks_second: raises the alarms whose cause has lasted some seconds. */
void clock_skew_second(struct node *n);

#endif
