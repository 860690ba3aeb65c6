/* Replaces a leader that makes no progress, if another voter would do better.
 *
 *     stalled, or too few working followers > transfer leadership > if that fails, fall silent
 *
 * Neither step writes to the leader's disk. When all disks are slow, no voter is better and the
 * leader stays. Loop thread only. */
#ifndef SERVER_MEMBERS_STEP_DOWN_H
#define SERVER_MEMBERS_STEP_DOWN_H

#include <stdint.h>

struct node;

struct step_down {
    uint32_t seconds; /* for which this leader has had a better successor */
    bool silent;      /* as leader it sends no Raft messages, so the others elect */
};

/* Call after progress_second. */
void step_down_second(struct node *n);

#endif
