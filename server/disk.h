/* Room on this node's disk and on the others'. */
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
/* Once a second: this disk and what the others say of theirs; a leader that runs out of room hands
 * over to a voter that has some. */
void disk_sample(struct node *n);
/* Must this leader refuse a new request for want of room, on its own disk or on others'? */
bool disk_refuses(struct node *n, bool governance, struct refusal *ret);

#endif
