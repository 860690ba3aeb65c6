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

/* Call the first when the link to that peer is up, and the second when the peer's link to this node
 * comes up or goes down. */
void clocks_greet(struct node *n, uint64_t id);
void clocks_reconnected(struct node *n, uint64_t id);

/* Handles the frame CLOCK. */
void clocks_receive(struct node *n, uint64_t from, struct bytes frame);

/* Takes the wall clock from any other frame of a peer. May be called in a callback of the driver,
 * as may all functions below. */
void clocks_heard(struct node *n, uint64_t from, uint64_t clock_ns);

/* Brings n->clocks.time up to date. Wakes the block builder when ledger time has stepped. */
const struct time_verdict *clocks_update(struct node *n);

/* Whether a block would get the wrong time, because a step is near or the time is disputed. */
bool clocks_hold_blocks(struct node *n);

/* Returns ledger time as of the last clocks_update, for a leader's next block and for its timers.
 * It may be earlier than the last block. */
uint64_t clocks_leader(struct node *n);

/* Returns true, with a refusal in *ret, if blocks have been held for too long to let requests
 * wait. */
bool clocks_refuse(const struct node *n, struct refusal *ret);

/* Returns the latest time that the clocks support. Any later time is in the future. */
uint64_t clocks_latest(struct node *n);

/* Returns a time that has passed even if this node's clock is ahead, for deleting by age. */
uint64_t clocks_earliest(struct node *n);

/* As ledger_time_confirm, and reports the confirmation to the peers. */
bool clocks_confirm(struct node *n, uint64_t said_ns);

/* The name of an institution of the verdict. The view lasts until the members change. */
struct bytes clocks_institution(const struct node *n, uint32_t institution);

#endif
