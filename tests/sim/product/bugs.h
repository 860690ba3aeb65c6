/* Bugs that are planted on purpose, one at a time, to see that the simulation finds them. They are
 * linked around the product's functions in one test program, never into the product. */
#ifndef TESTS_SIM_PRODUCT_BUGS_H
#define TESTS_SIM_PRODUCT_BUGS_H

#include "consensus/consensus.h"
#include "ledger/ledger.h"
#include "tests/sim/product/world.h"

#define SIM_BUGS(X)                                                                                \
    X(NONE, "none")                                                                                \
    X(TERM_UNSYNCED, "term-unsynced")     /* term and vote are written, not synced */              \
    X(LOG_UNSYNCED, "log-unsynced")       /* entries are written, not synced */                    \
    X(VOTE_FORGOTTEN, "vote-forgotten")   /* the term is kept, the vote is not */                  \
    X(GATE, "gate")                       /* messages leave before term and vote are durable */    \
    X(ACK_EARLY, "ack-early")             /* entries are acknowledged before they are synced */    \
    X(OLD_TERM_COMMIT, "old-term-commit") /* entries of older terms are committed by counting */   \
    X(TRUNCATION, "truncation")           /* one entry too many stays in the log */                \
    X(TORN_TAIL, "torn-tail")             /* a group is taken without looking at its body */       \
    X(STALE_READ, "stale-read")           /* a read is served without asking a majority */         \
    X(STALE_HEIGHT, "stale-height")       /* the leader names too low a height to read at */       \
    X(DOUBLE_APPLY, "double-apply")       /* the applied index is not in the batch */              \
    X(HALF_BATCH, "half-batch")           /* a batch may be written in part */                     \
    X(SNAPSHOT_TAIL, "snapshot-tail")     /* the end of a checkpoint is not installed */           \
    X(APPLY_UNSTORED, "apply-unstored")   /* what is not on this disk is applied */                \
    X(TWO_BLOCKS, "two-blocks")           /* a new leader builds on the block it applied last */   \
    X(FORGOTTEN_REQUEST, "forgotten-request") /* answers before a restart are not looked up */     \
    X(EARLY_ANSWER, "early-answer")           /* an answer is given when the block is proposed */  \
    X(FALSE_REFUSAL, "false-refusal")         /* REFUSED is said where only UNKNOWN is true */     \
    X(LOST_UNKNOWN, "lost-unknown")           /* nobody is told when leadership is lost */         \
    X(PROMOTE_EARLY, "promote-early")         /* a standby gets its vote before it is level */     \
    X(OLD_QUORUM, "old-quorum")         /* a new configuration is committed by the old one */      \
    X(TWO_CHANGES, "two-changes")       /* a change is proposed while another is under way */      \
    X(SELF_DEMOTED, "self-demoted")     /* a leader takes its own vote instead of handing over */  \
    X(WIPED_VOTES, "wiped-votes")       /* a disk that is not the one it was is taken for it */    \
    X(REMOVED_STAYS, "removed-stays")   /* a removed node goes on for ever */                      \
    X(JOINER_LOST, "joiner-lost")       /* one that joins waits for voters it does not know */     \
    X(STATE_ERROR, "state-error")       /* an error of the state database is passed over */        \
    X(HEAD_EARLY, "head-early")         /* a signed head leaves before its mark is durable */      \
    X(HEAD_FORGOTTEN, "head-forgotten") /* what was signed before a restart is not looked up */    \
    X(HEAD_ALONE, "head-alone")         /* what one node says is complete */                       \
    X(HEAD_OTHER, "head-other")         /* a node signs the root of fewer records */               \
    X(COPY_HEARD, "copy-heard")         /* an old copy of a disk is taken for the disk */          \
    X(SIGNED_LOST, "signed-lost")       /* what was signed is not applied at the start */          \
    X(DENIED, "denied")                 /* a node denies a request that it has under way */        \
    X(OWN_CLOCK, "own-clock")           /* a leader stamps blocks by its own clock alone */        \
    X(MEDIAN_CLOCK, "median-clock")     /* ledger time is the median of the clocks */              \
    X(LOWEST_CLOCK, "lowest-clock")     /* ... or the lowest of them */                            \
    X(OBJECTION_FORGOTTEN, "objection-forgotten") /* a node that stops no longer objects */        \
    X(UNHEARD_IGNORED, "unheard-ignored")         /* a step does not wait for the unheard */       \
    X(COLD_START, "cold-start")                   /* a node trusts the time that it starts with */ \
    X(SLOW_CLOCK, "slow-clock")                   /* a node believes only a majority's time */     \
    X(FUTURE_STORED, "future-stored")             /* a follower stores any block */                \
    X(LEADS_ADD_UP, "leads-add-up")               /* a stamp is measured against the last block */ \
    X(LIAR_LEADS, "liar-leads")                   /* a leader whose blocks are refused stays */    \
    X(STALLED_LEADS, "stalled-leads")             /* a leader with a hung disk keeps leading */    \
    X(STALLED_COUNTS, "stalled-counts")     /* every voter that responds counts as healthy */      \
    X(BYTES_IGNORED, "bytes-ignored")       /* only whole frames count as contact */               \
    X(ENTRIES_REPEATED, "entries-repeated") /* entries in flight are sent with each heartbeat */   \
    X(INCOMPLETE_VOTES, "incomplete-votes") /* a node that lost its log tail votes at once */      \
    X(TAIL_UNRESTORED, "tail-unrestored")   /* a leader resends nothing that was acknowledged */   \
    X(SIGNATURES_IGNORED, "signatures-ignored") /* only running voters confirm a snapshot */       \
    X(BUSY_BELIEVED, "busy-believed")           /* a leader that says BUSY is never named */       \
    X(DISKS_UNEXCUSED, "disks-unexcused")       /* one that refuses for low disks is */            \
    X(REFUSED_ADMITTED, "refused-admitted")     /* a refused peer keeps its links */               \
    X(SPACE_UNCHECKED, "space-unchecked")       /* a rewrite never looks at the free space */      \
    X(REWRITE_UNWATCHED, "rewrite-unwatched")   /* ... or only before it starts */                 \
    X(TURNS_IGNORED, "turns-ignored")           /* every node rewrites as soon as it can */        \
    X(TIMERS_FILL_DISK, "timers-fill-disk")     /* timers go on while business is refused */       \
    X(PAUSED_TIMERS_FIRE, "paused-timers-fire") /* a pause does not hold timers */                 \
    X(SWEEP_STARVES, "sweep-starves")           /* a sweep gets every timer block */               \
    X(RESUME_UNFORESEEN, "resume-unforeseen")   /* a leader overlooks a resume under way */        \
    X(LEVEL_UNASKED, "level-unasked")     /* the level is raised without asking who knows it */    \
    X(LEVEL_DEAF, "level-deaf")           /* who does not know the level is told the log */        \
    X(DECREE_UNSIGNED, "decree-unsigned") /* one institution alone may raise the level */          \
    X(POORER_DISK, "poorer-disk")         /* a ledger goes on from a disk that reaches less far */ \
    X(LOG_IGNORED, "log-ignored")       /* ... from the state of a disk, without the log's end */  \
    X(FEW_RECOVER, "few-recover")       /* a recovery counts that too few have signed */           \
    X(EPOCH_AGAIN, "epoch-again")       /* ... that begins no new epoch */                         \
    X(OLD_NODES_STAY, "old-nodes-stay") /* ... that leaves the old nodes in */                     \
    X(OLD_HEADS, "old-heads")           /* ... that lets old nodes sign heads of new records */    \
    X(VETO_LOST, "veto-lost")           /* ... that leaves proposals open */                       \
    X(PAUSE_DROPPED, "pause-dropped")   /* ... that goes back, and repeats no pause */             \
    X(CURSOR_BELIEVED, "cursor-believed")       /* nobody looks what a watcher has seen */         \
    X(VOTES_TWICE, "votes-twice")               /* a vote that is given again counts once more */  \
    X(SETTINGS_FORGOTTEN, "settings-forgotten") /* a node that starts has those of genesis */      \
    X(PROPOSALS_FORGOTTEN, "proposals-forgotten") /* ... and has no proposals of before */         \
    X(REVOKED_COUNTS, "revoked-counts")           /* what a revoked key signs is admitted */       \
    X(LEFT_COUNTS, "left-counts")                 /* who has left still counts in thresholds */    \
    X(LEFT_VOTES, "left-votes")                   /* ... and its vote is counted */

enum sim_bug {
#define SIM_BUG_ENUM(name, text) BUG_##name,
    SIM_BUGS(SIM_BUG_ENUM)
#undef SIM_BUG_ENUM
        BUG_COUNT,
};

/* From now on in this process; BUG_COUNT: no such name. */
enum sim_bug bugs_plant(const char *name);
bool bugs_is(enum sim_bug bug);

/* The product's functions, and ours around them. */
#define WRAP(type, name, ...)                                                                      \
    type __real_##name(__VA_ARGS__);                                                               \
    type __wrap_##name(__VA_ARGS__)

/* Whether a leader takes on a raise that it refuses. */
bool bugs_admit_level(const struct ledger_admission *a);

/* Whether a leader proposes a block for timers that should wait. */
struct node;
bool bugs_timers_due(struct node *n);

/* What the driver is told differently. */
void bugs_consensus(struct consensus_host *host, struct consensus_options *options);

#endif
