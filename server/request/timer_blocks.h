/* Decides when the leader proposes a block to fire timers. Timers are background work:
 *
 *   space   contracts' timers and a pruning wait while business requests are refused for lack of
 *           disk space, and the other timers of governance as long as its requests are
 *   time    while requests keep coming, timers leave the nodes idle for most of the time
 *   turns   after a block for the timers of governance comes one for those of the contracts
 *
 * Loop thread only. */
#ifndef SERVER_REQUEST_TIMER_BLOCKS_H
#define SERVER_REQUEST_TIMER_BLOCKS_H

#include <stdint.h>

#include "net/loop.h"

struct node;

/* Times are those of the loop. */
struct timer_blocks {
    uint64_t request_ns;  /* when the last block with a request was proposed */
    uint64_t proposed_ns; /* the same for one that could fire a backlog; 0 once applied */
    uint64_t term, index; /* of that block */
    uint64_t resume_ns;   /* the next one waits until then, if requests keep coming */
    bool contracts_turn;  /* the last block was for governance, while others' timers were due */
    bool draining;        /* a request waits until no block is under way that might resume timers */
    struct loop_timer wake;
};

void timer_blocks_init(struct node *n);

/* Whether a timer is due that no block under way will fire, and there is space for its work. */
bool timer_blocks_due(struct node *n);

/* Whether the next block is for the contracts' timers. It is stamped directly after the last one:
 * a sweep's next slice is due within milliseconds, and would have that block to itself again. */
bool timer_blocks_contracts_turn(struct node *n);

/* Whether such a block has to wait for now. The builder runs again when it may be proposed. */
bool timer_blocks_yield(struct node *n);

/* A block with so many requests was proposed. */
void timer_blocks_proposed(struct node *n, uint32_t requests);

#endif
