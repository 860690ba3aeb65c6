/* Connects ledger time (ledger_time.h) to the node: its clocks, its members, and the frame CLOCK,
 * which it sends on each new link, each second, and at once after a step. Loop thread only. */
#ifndef SERVER_CLOCK_CLOCKS_H
#define SERVER_CLOCK_CLOCKS_H

#include "base/bytes.h"
#include "server/clock/ledger_time.h"

struct node;
struct refusal;

struct clocks {
    struct ledger_time time;
    uint64_t resumed_index; /* the end of the log when the node started */
    unsigned held_seconds;  /* monitor/clock_skew.c */
    struct refused_stamps { /* future_blocks.c; monotonic times */
        uint64_t leader;    /* whose blocks are being refused; 0: nobody's */
        uint64_t first_ns, last_ns;
    } refused;
};

/* Call once the state and the Raft driver are open. */
void clocks_open(struct node *n);
void clocks_second(struct node *n);

/* The link to that peer is up; its link to this node has come up or gone down. */
void clocks_greet(struct node *n, uint64_t id);
void clocks_reconnected(struct node *n, uint64_t id);

/* The frame CLOCK. */
void clocks_receive(struct node *n, uint64_t from, struct bytes frame);

/* The wall clock in any other frame of a peer. May be called in a callback of the driver, as may
 * all functions below. */
void clocks_heard(struct node *n, uint64_t from, uint64_t clock_ns);

/* Brings n->clocks.time up to date. Wakes the block builder when ledger time has stepped. */
const struct time_verdict *clocks_update(struct node *n);

/* Whether a block would get the wrong time, because a step is near or the time is disputed. */
bool clocks_hold_blocks(struct node *n);

/* Ledger time as of that call, for a leader's next block and for its timers. It may be before the
 * last block. */
uint64_t clocks_leader(struct node *n);

/* Whether blocks are held for more than a few seconds, so that requests should not wait. */
bool clocks_refuse(const struct node *n, struct refusal *ret);

/* The latest time that the clocks support: what is ahead of it is ahead of the present. */
uint64_t clocks_latest(struct node *n);

/* A time that has passed even if this node's clock is ahead: for deleting by age. */
uint64_t clocks_earliest(struct node *n);

/* As ledger_time_confirm, and tells the peers. */
bool clocks_confirm(struct node *n, uint64_t said_ns);

/* The name of an institution of the verdict. The view lasts until the members change. */
struct bytes clocks_institution(const struct node *n, uint32_t institution);

#endif
