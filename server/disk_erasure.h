/* Disk space for an erasure's own writes. It stores the block of each erased request again, on all
 * nodes at once, and the old copy stays until the tables are rewritten (checkpoint/purge.h).
 *
 * Once decided, it cannot wait for space: its timers go before all others, so holding them would
 * stop every contract's timers, and up to level 4 any block fires them. So the leader refuses the
 * request that asks for it, unless it fits above the reserve (disk_budget.h) at a majority of the
 * voters. That is the majority that business requests need. Loop thread only. */
#ifndef SERVER_DISK_ERASURE_H
#define SERVER_DISK_ERASURE_H

#include "base/bytes.h"
#include "server/refusal.h"

struct node;

/* Erasures that this leader has admitted, and that the free space may not show yet. */
struct disk_erasure {
    uint64_t pending_bytes;
    uint64_t active_ns; /* loop time at which one was last admitted or in progress */
};

/* Whether the erasures of a governance request fit, if it has any. */
bool disk_erasure_fits(struct node *n, struct bytes envelope, struct refusal *ret);

/* The same for a leader that has verified the signatures. It sets the space aside. */
bool disk_erasure_admit(struct node *n, struct bytes envelope, struct refusal *ret);

/* Once a second. */
void disk_erasure_second(struct node *n);

#endif
