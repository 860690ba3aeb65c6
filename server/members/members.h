/* Who takes part, as this node knows it, and the work of the leader that makes it so.
 *
 *   ledger's table --+
 *                    +--> rows --> peer links, status         wishes + configuration --> plan
 *   configuration ---+                                              plan --> one change (leader)
 *
 * The rows that count are those in force and those that were removed but are still in the
 * configuration: a node that leaves is needed until its vote is gone. A node that joins uses the
 * bootstrap table instead until its own ledger has reached the height of that table. A node that
 * was away for long also uses rows that the others tell (tables.h).
 *
 * Nothing is kept from one step to the next: a leader that comes anew derives the same plan.
 * Loop thread only, driven by timers and tasks. */
#ifndef SERVER_MEMBERS_H
#define SERVER_MEMBERS_H

#include "net/grpc.h"
#include "net/peer.h"
#include "server/members/bootstrap.h"
#include "server/members/identity.h"
#include "server/members/plan.h"
#include "server/members/refused_peers.h"
#include "server/members/rollback_guard.h"
#include "server/members/tables.h"
#include "server/refusal.h"

struct node;

/* What is known of another node's disk since its link came up, and what it says of ours. */
struct member_peer {
    uint64_t id;     /* 0: free */
    bool proven;     /* its disk is the one first seen, on the link that is up now */
    bool other_disk; /* it shows another disk than it had: `shown` */
    uint8_t shown[DISK_ID_SIZE];
    bool calls_us_stranger; /* it says that about us */
    bool copy;              /* its disk is an old copy, or is there twice (rollback_guard.h) */
    bool calls_us_copy;     /* it says that about us */
    uint8_t run[RUN_SIZE];  /* of the process that spoke on the link that is up now */
    uint64_t table_ns;      /* when it was last told the table (tables.h); loop time */
    uint32_t level_known;   /* what it told on the link that is up now (levels.h); 0: nothing */
};

struct members {
    struct arena arena; /* of rows */
    struct ledger_node rows[NODES_MAX];
    size_t count;
    struct bootstrap bootstrap; /* count 0: none, or not needed any more */
    struct arena bootstrap_arena;
    struct tables tables; /* of a node that was away for long */
    struct disk_identity disk;
    struct starts starts;
    struct refused_peers refused;
    struct member_peer peers[NODES_MAX];
    uint64_t in_configuration[NODES_MAX]; /* ids, as of the last look */
    size_t in_configuration_count;
    bool stale;                /* the table has changed since the last look */
    bool removed;              /* this node stops because it takes no part any more */
    unsigned unwanted_seconds; /* most others say since then that it was removed */
    unsigned copy_seconds;     /* most of those that answer say so long that it is a copy */
    unsigned unknown_seconds;  /* most others do not know it since */
    struct loop_task task;
    struct loop_timer timer; /* while something is pending */
    struct plan plan;
    uint64_t slow_seconds, handed_over_ns; /* slow disk: since, and the last hand-over for it */
    bool disk_slow;                        /* for SLOW_SECONDS now (leadership.c) */
};

void members_init(struct node *n);
void members_done(struct node *n);

/* Reads the bootstrap file, finds this node's id and opens data/identity: before the links. */
err members_open(struct node *n, struct errtext *reterr) ERR_MUST_USE;

/* Makes the rows from ledger (or bootstrap) and configuration. Before the driver is open: from the
 * table alone. */
void members_rows(struct node *n);

/* The ledger is about to go back to an older state, and applies again what came after it. Until it
 * has, the table counts as it is: else the node would know none of those who have come since. */
void members_keep(struct node *n);

/* The table or the configuration may have changed: looks soon. */
void members_wake(struct node *n);

/* Once a second: does this node still take part, is its disk slow? */
void members_second(struct node *n);

/* This node takes no part any more, for this reason: it stops, with exit code 3. The file data/left
 * keeps the reason: the node stops at once when it is started again. Together with an old copy of
 * another one it could be a majority of what the ledger was, and lead it. */
void members_leave(struct node *n, const char *why);
err members_check_left(struct node *n, struct errtext *reterr) ERR_MUST_USE;

/* What is known of another node, with a place for it; NULL: more peers than nodes. */
struct member_peer *members_peer(struct node *n, uint64_t id);
/* The same without a place: NULL if nothing is known of it. */
const struct member_peer *members_peer_known(const struct node *n, uint64_t id);

/* Of rows; NULL: none. */
const struct ledger_node *members_find(const struct node *n, uint64_t id);

/* The row of a node, also of one that was removed, or NULL. */
const struct ledger_node *node_row(const struct node *n, uint64_t id);

/* A copy of a row with all that it refers to. */
struct ledger_node members_copy(struct arena *a, const struct ledger_node *from);

/* May that node be told something again, after so long? Then it counts as told now. */
bool members_may_tell(struct node *n, uint64_t id, uint64_t pause_ns);

/* The situation as this node sees it, and the plan that follows. */
void members_view(struct node *n, struct plan_view *ret);

/* For a leader, before an admitted request of governance enters the log: true, or the refusal. */
bool members_admit(struct node *n, struct bytes envelope, struct refusal *ret);

/* Whether the envelope asks for a change of the node table other than an update. */
bool members_is_change(struct node *n, struct bytes envelope);

/* Disks: a link came up or went down; frames DISK and STRANGER. */
void members_link(struct node *n, uint64_t peer, enum peer_direction direction, bool up);
void members_disk(struct node *n, uint64_t from, struct bytes frame);
void members_stranger(struct node *n, uint64_t from, struct bytes frame);
/* Frames START and COPY. */
void members_started(struct node *n, uint64_t from, struct bytes frame);
void members_called_copy(struct node *n, uint64_t from, struct bytes frame);

/* Whether frames of Raft are taken from this node, and sent to it. */
bool members_hears(const struct node *n, uint64_t id);
bool members_speaks_to(const struct node *n, uint64_t id);

/* ---- leadership.c: leadership to another voter, under load ---- */

struct leadership {
    uint64_t target; /* 0: none is under way */
    uint64_t until_ns;
    bool any; /* the target was chosen here */
    struct loop_timer timer;
    struct grpc_call_ref call; /* who asked: a call here, ... */
    bool has_call;
    uint64_t peer, token; /* ... or a node, peer != 0 */
    char what[64];        /* why, for the log */
};

/* A call that this node handed to the leader. */
struct leadership_asked {
    struct grpc_call_ref call;
    uint64_t token, leader, until_ns; /* token 0: none */
};

void leadership_init(struct node *n);
void leadership_done(struct node *n);
/* The best voter to lead instead; 0: none. */
uint64_t leadership_best(struct node *n);
/* Begins; true, or why not. target 0: any. Nobody waits for its end. */
bool leadership_begin(struct node *n, uint64_t target, const char *what, struct refusal *ret);
/* No block may be proposed: the target has to catch up. */
bool leadership_holds(const struct node *n);
void leadership_asked(struct node *n, uint64_t from, struct bytes frame);
void leadership_answered(struct node *n, uint64_t from, struct bytes frame);
void leadership_second(struct node *n);
struct pending_change;
/* What is under way, in the arena. */
struct pending_change *members_pending(struct node *n, struct arena *a, size_t *ret_count);
void transfer_call(struct grpc_call *call, struct bytes message);
void nodes_call(struct grpc_call *call, struct bytes message);
void institutions_call(struct grpc_call *call, struct bytes message);

#endif
