/* Schedules long reads (statements, rows, watches, proofs, blocks, dry runs), one time slice per
 * loop iteration. While there are writes, the pause after a slice is longer than the slice, so
 * readers cannot starve writers. Without writes there is no pause.
 *
 *   task --> lane_enter: false --> posted again at its turn
 *                        true  --> runs until lane_over --> lane_leave */
#ifndef SERVER_SERVICE_READ_SCHEDULER_H
#define SERVER_SERVICE_READ_SCHEDULER_H

#include <stddef.h>
#include <stdint.h>

#include "net/loop.h"

struct node;

enum { LANE_TASKS = 4 }; /* long queries, watchers, decisions, the party index */

struct lane {
    struct loop_task *waiting[LANE_TASKS]; /* in the order of their turns */
    size_t waiting_count;
    uint64_t entered_ns, until_ns, closed_until_ns;
    uint64_t written_ns; /* when a request or block was last seen; loop time */
    struct loop_timer timer;
    bool alone; /* there are no writes, so slices are longer */
};

void lane_init(struct node *n);

/* Returns whether the task may run now. If not, and `any` says that it has work, it is posted again
 * at its turn. */
bool lane_enter(struct node *n, struct loop_task *task, bool any);
/* Whether the current time slice is over. */
bool lane_over(const struct node *n);
/* Ends the slice that lane_enter granted. With `more`, the task queues for another turn. */
void lane_leave(struct node *n, struct loop_task *task, bool more);

/* Returns the pause that writes need after worked_ns of other work, or 0 if there are no writes. */
uint64_t lane_pause_ns(struct node *n, uint64_t worked_ns);

/* Records that a block was applied, so that reads give way to writes. */
void lane_written(struct node *n);

#endif
