/* How long the leader gathers requests for the next block while others are in flight.
 *
 * A block costs each node a sync, a commit and several messages, whatever its size, so small blocks
 * waste a busy node's time. Pipelining hides only the time that even a block of one request takes:
 * the network and the disks. The next block is therefore proposed that long before the last one is
 * expected to be applied. On a slow link that is at once, and under load it is late.
 *
 * Times are monotonic. An all-zero struct is valid. */
#ifndef SERVER_REQUEST_BLOCK_PACE_H
#define SERVER_REQUEST_BLOCK_PACE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum {
    BLOCK_PACE_FULL_BYTES = 32 << 10, /* of requests: a block's fixed cost no longer matters */
    BLOCK_PACE_WAIT_NS_MAX = 20 * 1000 * 1000, /* bounds the harm of an outdated estimate */
};

struct paced_block {
    uint64_t term, index;
    uint64_t proposed_ns;
    bool lone; /* it has at most one request, and no other block was in flight */
};

struct block_pace {
    struct paced_block last;
    struct paced_block timed; /* one block is timed at a time; index 0: none */
    uint64_t least_ns;        /* from proposal to apply, without load; 0: not known yet */
    uint64_t usual_ns;        /* the same, as a moving average of all blocks */
};

void block_pace_proposed(struct block_pace *p, struct paced_block block);

/* The log is applied up to this index. */
void block_pace_applied(struct block_pace *p, uint64_t index, uint64_t now_ns);

/* How much longer the queued requests should wait, unless all blocks are applied before then. */
uint64_t block_pace_wait_ns(const struct block_pace *p, size_t queued_bytes, uint64_t now_ns);

#endif
