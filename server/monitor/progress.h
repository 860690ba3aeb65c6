/* Detects nodes that respond but make no progress, usually because their disk hangs.
 *
 * Once a second, each kind of work is sampled: is any pending, and has any completed? Counting
 * samples instead of time keeps a paused process from blaming its disk. A node reports its own
 * stall by gossip. Peers are also watched from outside, which covers unknown causes. Nothing
 * here waits for the disk. Loop thread only. */
#ifndef SERVER_MONITOR_PROGRESS_H
#define SERVER_MONITOR_PROGRESS_H

#include <stdint.h>

#include "base/limits.h"

struct node;

/* In order of precedence: a hung disk stalls several, and only the first is reported. */
enum progress_work {
    PROGRESS_LOG,
    PROGRESS_STATE,
    PROGRESS_MARKER,
    PROGRESS_SNAPSHOT,
    PROGRESS_WORK_COUNT,
};

struct progress_watch {
    uint64_t position; /* changes whenever work completes */
    uint32_t samples;  /* consecutive ones with pending work at that position */
};

struct progress_monitor {
    struct progress_watch own[PROGRESS_WORK_COUNT];
    const char *cause;        /* static text such as "sync its log"; NULL: not stalled */
    uint32_t stalled_seconds; /* since the stall was detected */
    bool log_stalled;         /* this node cannot acknowledge entries or vote */
    bool blocked;             /* it cannot apply blocks, so it cannot answer clients */
    struct progress_peer {
        uint64_t id;
        struct progress_watch watch;
        uint32_t probation_seconds; /* left since its last stall */
    } peers[NODES_MAX];
};

/* Takes the samples, and raises or clears this node's alarm. */
void progress_second(struct node *n);

/* Whether that node, which may be this one, reports any stall, or a stall of its log. */
bool progress_reports_stall(struct node *n, uint64_t id);
bool progress_reports_log_stall(struct node *n, uint64_t id);

/* Whether that peer responds, is behind, and has not advanced for several election timeouts. */
bool progress_is_stuck(const struct node *n, uint64_t id);

/* Whether that peer is stalled or stuck, or just was: it must not be made the leader. */
bool progress_is_suspect(const struct node *n, uint64_t id);

#endif
