/* One budget of disk space for all background work of a node.
 *
 *   0          disk_stop_mib      disk_low_mib    reserve                          free space
 *   | the node's | governance       | business      | business and background work |
 *   | own files  | requests         | requests      |
 *
 * Background work never takes the free space below the *reserve*, so it never makes the node refuse
 * a request. Work asks before it starts, and each second while it waits or runs. If its need does
 * not fit beside that of the work in progress, it waits with the alarm `work-needs-space`. Large
 * work also waits for this node's turn (disk_turn.h). A request that is not repeated lapses, with
 * its share of the space and its turn. Loop thread only. */
#ifndef SERVER_DISK_BUDGET_H
#define SERVER_DISK_BUDGET_H

#include "server/disk_erasure.h"
#include "server/disk_turn.h"

enum disk_work {
    DISK_WORK_PURGE,
    DISK_WORK_MIGRATION,
    DISK_WORK_DOWNLOAD,
    DISK_WORK_REPLAY,
    DISK_WORK_INDEX,
    DISK_WORK_COUNT,
};

enum disk_verdict { DISK_WORK_IDLE, DISK_WORK_NO_SPACE, DISK_WORK_NO_TURN, DISK_WORK_RUNS };

struct disk_need {
    uint64_t peak_bytes; /* the most by which the free space falls */
    /* The bytes written by work that all nodes get at once. If they are many, the nodes take
     * turns. */
    uint64_t shared_write_bytes;
    bool pauses_node; /* it takes a turn whatever its size */
};

struct disk_budget {
    struct disk_request {
        enum disk_verdict verdict;
        uint64_t peak_bytes;
        uint64_t asked_ns; /* loop time */
        bool takes_turn;
    } requests[DISK_WORK_COUNT];
    struct disk_turn turn;
    struct disk_erasure erasure;
};

/* Whether the work may start now. */
bool disk_budget_ask(struct node *n, enum disk_work work, struct disk_need need);

/* Call it each second while the work runs. Returns false if the work must stop, because the free
 * space is below the reserve. */
bool disk_budget_renew(struct node *n, enum disk_work work);

/* The work has ended, or is no longer wanted. Harmless if it never asked. */
void disk_budget_end(struct node *n, enum disk_work work);

/* The free space below which background work stops. */
uint64_t disk_budget_reserve(const struct node *n);

/* Returns how many bytes that work may use now. */
uint64_t disk_budget_room(const struct node *n, enum disk_work work);

/* How much space must be free for work with that peak to start. */
uint64_t disk_budget_free_needed(const struct node *n, enum disk_work work, uint64_t peak_bytes);

/* Once a second, after disk_sample. */
void disk_budget_second(struct node *n);

#endif
