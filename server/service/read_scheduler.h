/* Schedules long reads (statements, rows, watches, proofs, blocks, dry runs), one time slice per
 * loop iteration. While there are writes, the pause after a slice is longer than the slice, so
 * readers cannot starve writers. Without writes there is no pause.
 *
 *   task --> lane_enter: false --> posted again at its turn
 *                        true  --> runs until lane_over --> lane_leave */
#ifndef SERVER_SERVICE_READ_SCHEDULER_H
#define SERVER_SERVICE_READ_SCHEDULER_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "net/loop.h"

struct node;

enum { LANE_TASKS = 4 }; /* long queries, watchers, decisions, the party index */

struct lane {
    struct loop_task *waiting[LANE_TASKS]; /* whose turn it is first */
    size_t waiting_count;
    uint64_t entered_ns, until_ns, closed_until_ns;
    uint64_t written_ns; /* when a request or block was last seen; loop time */
    struct loop_timer timer;
    bool alone; /* nobody writes: pieces may be larger, and cost less */
};

void lane_init(struct node *n);

/* Whether this task may work now; else it is posted when it may. any: it has something to do. */
bool lane_enter(struct node *n, struct loop_task *task, bool any);
/* Whether its piece of time is over. */
bool lane_over(const struct node *n);
/* After lane_enter said yes. more: the task has something left, and comes again in its turn. */
void lane_leave(struct node *n, struct loop_task *task, bool more);

/* The pause that writes need after so much other work; 0 if there are none. */
uint64_t lane_pause_ns(struct node *n, uint64_t worked_ns);

/* A block was applied: somebody writes. */
void lane_written(struct node *n);

#endif
