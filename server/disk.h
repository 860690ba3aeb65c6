/* Monitors the free disk space of this node and its peers. */
#ifndef SERVER_DISK_H
#define SERVER_DISK_H

#include "server/frames.h"
#include "server/refusal.h"

struct node;

/* The free space from which a disk that was below this threshold counts as above it again. */
uint64_t disk_recovered_bytes(uint64_t threshold_bytes);
/* The level after one sample, with hysteresis; stop_bytes <= low_bytes. Pure. */
enum disk_level disk_level_next(enum disk_level now, uint64_t free_bytes, uint64_t low_bytes,
                                uint64_t stop_bytes);
/* Call it once a second. Samples this disk and the peers' reports. A leader that runs out of space
 * transfers leadership to a voter that has some. */
void disk_sample(struct node *n);
/* Returns true, with a refusal in *ret, if this leader must refuse a new request because its own
 * disk or its peers' disks lack space. */
bool disk_refuses(struct node *n, bool governance, struct refusal *ret);

#endif
