/* Removes erased (ledger/state/erasures.h) and pruned data from this node's disk, in these phases:
 *
 *   MEASURE a worker computes the space that the rewrite needs (purge_work.h)
 *   WAIT    for that space and this node's turn (disk_budget.h). If the rewrite fits only without
 *           this node's checkpoints, whose links keep the old tables, they are removed first
 *   STATE   the log starts a new segment; a worker rewrites the tables that held the data
 *   LOG     the leader is asked for a *marker*, an empty block. All nodes take a
 *           checkpoint there; once it is agreed, older segments and checkpoints are deleted
 *   REST    a worker removes what repairs and fetches have left; data/purged says when it was done
 *
 * No node takes a checkpoint (snapshot) between an erasure and the end of STATE. So no checkpoint
 * holds data that was erased up to its height. Only completion is durable: after a crash, or when
 * the state is replaced, the purge starts over. Loop thread only. */
#ifndef SERVER_CHECKPOINT_PURGE_H
#define SERVER_CHECKPOINT_PURGE_H

#include "ledger/ledger.h"
#include "net/pool.h"
#include "server/checkpoint/purge_work.h"
#include "server/checkpoint/purged.h"

struct node;

/* What a rewrite needs while this node keeps its checkpoints, and after it has removed them. */
struct purge_needs {
    struct purge_need keeping, releasing;
};

struct purge {
    struct purged done, pruned; /* of erasures, and of pruned history */
    enum { PURGE_IDLE, PURGE_MEASURE, PURGE_WAIT, PURGE_STATE, PURGE_LOG, PURGE_REST } phase;
    uint64_t height;        /* up to which erasures are being purged */
    uint64_t erased, swept; /* the last erasure and the last sweep up to there */
    uint64_t state_height;  /* up to which the open state is free of them */
    uint64_t began_ns, next_ns, pause_ns;
    struct purge_needs needs;              /* as last measured */
    uint64_t measured_ns, measured_height; /* when, and up to which erasure */
    uint64_t reserve_bytes;                /* STATE stops below this much free space */
    struct loop_task task;                 /* continues after MEASURE */
    struct pool_job job;                   /* of STATE and REST, with its result */
    err result;
    struct errtext why;
    bool marker_wanted; /* this node leads, and is to propose a marker */
    uint64_t marker_ns; /* when one was last applied */
};

/* Reads data/purged and data/pruned. Fails with UNSUPPORTED or IO. */
err purge_open(struct node *n, struct errtext *reterr) ERR_MUST_USE;
void purge_close(struct node *n);

void purge_second(struct node *n);

/* How much space must be free on this node for the rewrite after a pruning up to that cut, if it
 * began now. Cost: some file system calls for each table. */
uint64_t purge_free_needed(struct node *n, const struct history_cut *cut);

/* Starts over, because the state is about to be replaced. The workers must be idle. */
void purge_forget(struct node *n);

/* Whether a copy of the state would hold what was erased. */
bool purge_holds_checkpoints(const struct node *n);

/* Handles FRAME_MARKER, by which another node asks for a marker. */
void purge_marker_asked(struct node *n);

/* Call it for each applied block. Returns whether the block is a marker. */
bool purge_applied(struct node *n, const struct ledger_result *r);

#endif
