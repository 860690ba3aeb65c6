/* The product in one thread and virtual time: one seed, one history.
 *
 * The nodes are the product's own: node_open() with all that it opens. What is replaced, when the
 * program is linked, is what touches the operating system:
 *
 *     seam_loop.c  net/loop.h, net/pool.h     seam_kv.c    storage/kv.h
 *     seam_peer.c  net/peer.h                 seam_edge.c  clock, random, log, require, files
 *     seam_grpc.c  net/grpc.h (the server)    seam_log.c   storage/logstore.h without its thread
 *
 *     world.c      random, time, events       machine.c    a node: start, turns, crash
 *     fixture.c    keys, genesis, requests    client.c     what clients do and are told
 *     faults.c     what goes wrong            check.c      what must never happen
 *     model.c      what the ledger must hold  sim.c        one history; the program
 *     officer.c    who takes part             view.c       the configuration in force
 *     directed.c   a leader's disk is slow    check_heads.c  what is signed
 *     releases.c   upgrades and levels       recover.c    a majority of machines burns
 *     council.c    institutions decide   council_book.c  what must come of it
 *     deeds.c      what they ask for     check_end.c  all is well at the end
 *     keyring.c    who has which key     signing.c    who signs with which
 *     keepers.c    keys, and who joins    polls.c      votes on nodes
 *     roster.c     which nodes take part   liveness.c  hung disks and slow links
 *     pruning.c    history is pruned     dishonest.c  a leader ignores requests
 *     space.c      nearly full disks     go_back.c    a recovery from an earlier block
 *     swarm.c      timers and pauses     swarm_book.c what must come of them
 *
 * A *machine* is what a node runs on: its disks and clocks outlive the *process* (struct node). A
 * *step* is one event: a turn of a node's loop, a frame that arrives, a write that is done, ... */
#ifndef TESTS_SIM_PRODUCT_WORLD_H
#define TESTS_SIM_PRODUCT_WORLD_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include "base/arena.h"
#include "base/bytes.h"
#include "base/clock.h"

enum {
    SIM_FOUNDERS_MAX = 7,
    SIM_INSTITUTIONS_MAX = 8, /* that a ledger ever has */
    SIM_NODES_MAX = 24,       /* machines of one epoch: those that begin it and those that join */
    SIM_EPOCHS_MAX = 4,       /* of one history */
    SIM_CLIENTS_MAX = 6,
    SIM_TWO_HOSTS = 4, /* nodes: two of each of two institutions, and a third one has none */
};

/* 2026-11-02T08:00:00Z: the wall clock when a history starts, a minute after its genesis. */
#define SIM_EPOCH_NS UINT64_C(1793606400000000000)

/* What may go wrong; each class can be switched off, which is how a failing seed is made small. */
#define SIM_FAULTS(X)                                                                              \
    X(DELAY, "delay")         /* slow links */                                                     \
    X(RESET, "reset")         /* connections break, and what was under way is gone */              \
    X(PARTITION, "partition") /* one way and both ways */                                          \
    X(KILL, "kill")           /* the process dies at any call; what it wrote is there */           \
    X(POWER, "power")         /* the machine too: what was not synced may be gone, or torn */      \
    X(PAUSE, "pause")         /* a process stands still for longer than an election */             \
    X(CLOCK, "clock")         /* wall clocks skew and jump, monotonic ones drift */                \
    X(SLOW_DISK, "slow-disk") /* syncs are slow, or stall */                                       \
    X(BAD_DISK, "bad-disk")   /* one write or sync answers EIO */                                  \
    X(FULL_DISK, "full-disk") /* no space is left for a while */                                   \
    X(ROT, "rot")             /* bits flip in what was written */                                  \
    X(STOP, "stop")           /* SIGTERM, and leadership is handed over */                         \
    X(LOST_CALL, "lost-call") /* a client's call or its answer is lost */                          \
    X(MEMBER, "member")       /* nodes come, get and lose votes, go and are replaced */            \
    X(TRANSFER, "transfer")   /* an officer hands leadership over */                               \
    X(WIPE, "wipe")           /* a machine comes back under its old number with an empty disk */   \
    X(BAD_STATE, "bad-state") /* the state database cannot write, flush or read */                 \
    X(OLD_COPY, "old-copy")   /* a machine comes back with an old copy of its disk */              \
    X(UPGRADE, "upgrade")     /* some run an older release, and the ledger's level is raised */    \
    X(RECOVER, "recover")     /* a majority of machines burns, and new ones take their place */    \
    X(COUNCIL, "council")     /* from level 2 on institutions vote on settings */                  \
    X(KEYS, "keys")           /* they exchange their keys, and lose some */                        \
    X(JOIN, "join")           /* ... and let others join and leave */                              \
    X(LOG_TAIL, "log-tail")   /* the last synced writes of a log are lost in a crash */

enum sim_fault {
#define SIM_FAULT_ENUM(name, text) FAULT_##name,
    SIM_FAULTS(SIM_FAULT_ENUM)
#undef SIM_FAULT_ENUM
        FAULT_COUNT,
};

struct options {
    uint64_t seed;
    uint64_t steps;   /* with faults; then all heals and the history ends by itself */
    uint32_t nodes;   /* 3, 5, 7 or SIM_TWO_HOSTS; 0: one of the former, by the seed */
    uint32_t level;   /* that the ledger is founded at */
    uint32_t off;     /* bit f: fault f never happens */
    bool trace;       /* prints every step */
    bool slow_leader; /* directed.h */
    bool wrong_clock; /* the same */
    bool clocks;      /* clock_faults.h */
    bool burn;        /* the same */
    bool liveness;    /* liveness.h */
    bool dishonest;   /* dishonest.h */
    bool lagging;     /* the same */
    bool prune;       /* pruning.h */
    bool small_disks; /* space.h */
    bool timers;      /* swarm.h */
    bool index;       /* check_index.h */
    bool expected;    /* a violation is what is looked for */
    uint64_t first;   /* seed of the first history of this run */
};

/* The largest signed head that was complete in an epoch. */
struct known_head {
    uint64_t size;
    uint8_t *note; /* owned */
    size_t note_size;
};

struct machine;
struct net;
struct client;
struct checker;
struct model;
struct fixture;
struct happening;
struct sim_council;
struct sim_officer;
struct sim_pruning;
struct sim_releases;
struct sim_recovery;
struct sim_swarm;
struct swarm_book;

/* What is counted over all histories: a thing that never happens was never tested. */
#define SIM_COUNTS(X)                                                                              \
    X(turns, "turns of a loop")                                                                    \
    X(frames, "frames delivered")                                                                  \
    X(frames_lost, "frames lost")                                                                  \
    X(resets, "connections reset")                                                                 \
    X(partitions, "partitions")                                                                    \
    X(pauses, "pauses")                                                                            \
    X(jumps, "clocks jump")                                                                        \
    X(clock_episodes, "... all but one institution's at most")                                     \
    X(old_clocks, "starts with an old clock")                                                      \
    X(cold_starts, "... of all nodes, a week later")                                               \
    X(slow_quorums, "... of a node that the quorum needs")                                         \
    X(disputes, "disputed times ended by operators")                                               \
    X(dated_blocks, "blocks compared with the true time")                                          \
    X(time_liars, "leaders replaced for lying about the time")                                     \
    X(kills, "kills")                                                                              \
    X(power_cuts, "power cuts")                                                                    \
    X(stops, "SIGTERM")                                                                            \
    X(restarts, "starts")                                                                          \
    X(slow_disks, "disks slow or stalled")                                                         \
    X(hung_disks, "disks hung")                                                                    \
    X(slow_links, "large requests on slow links")                                                  \
    X(promised_failures, "failures injected as status promised")                                   \
    X(ignored, "requests ignored by a dishonest leader")                                           \
    X(named, "... leaders named for it")                                                           \
    X(refusals, "... and refused, while the others commit")                                        \
    X(honest_troubles, "long troubles of an honest leader")                                        \
    X(bad_disks, "EIO: log and files")                                                             \
    X(bad_states, "EIO: state database")                                                           \
    X(full_disks, "disks full")                                                                    \
    X(full_states, "state database refused: full")                                                 \
    X(busy_states, "state database busy")                                                          \
    X(rots, "bits flipped")                                                                        \
    X(tails, "log tails lost")                                                                     \
    X(tails_restored, "... and restored by a leader")                                              \
    X(lagging_quorums, "voters stopped while the others lagged")                                   \
    X(disk_stops, "stopped by its own disk")                                                       \
    X(elections, "elections")                                                                      \
    X(blocks, "blocks")                                                                            \
    X(timers, "timers run")                                                                        \
    X(low_disks, "all disks low")                                                                  \
    X(contracts_paused, "contracts paused")                                                        \
    X(graces, "... and resumed with a grace period")                                               \
    X(postponed_timers, "timers run after they were postponed")                                    \
    X(cancellations, "cancellations of timers")                                                    \
    X(brakes_voted, "pauses, resumes and cancellations by vote")                                   \
    X(paused_refusals, "requests refused: paused")                                                 \
    X(paused_voids, "... or void for that")                                                        \
    X(paused_recorded, "... and recorded after the resume")                                        \
    X(cuts, "log cut behind a checkpoint")                                                         \
    X(heads, "heads of the tree signed")                                                           \
    X(heads_complete, "heads complete")                                                            \
    X(installs, "checkpoints installed")                                                           \
    X(far_installs, "... by a node far behind")                                                    \
    X(join_installs, "... by a node that joins")                                                   \
    X(adds, "nodes added")                                                                         \
    X(joins, "nodes that joined are level")                                                        \
    X(promotions, "promotions asked")                                                              \
    X(demotions, "demotions asked")                                                                \
    X(removals, "removals asked")                                                                  \
    X(replacements, "replacements asked")                                                          \
    X(votes_given, "votes given")                                                                  \
    X(votes_taken, "votes taken back")                                                             \
    X(parted, "nodes taken out")                                                                   \
    X(left, "removed nodes that stop themselves")                                                  \
    X(believed, "nodes admitted on the others' word")                                              \
    X(helped, "nodes that needed a table of their operator")                                       \
    X(wipes, "disks wiped")                                                                        \
    X(copies, "old copies put back")                                                               \
    X(recognised, "wiped nodes and copies that are recognised")                                    \
    X(change_rejected, "changes rejected by the ledger")                                           \
    X(change_pending, "changes refused: one pends")                                                \
    X(change_risky, "changes refused: the quorum")                                                 \
    X(change_refused, "changes refused: by the table")                                             \
    X(transfers, "leadership handed over on command")                                              \
    X(transfers_refused, "... refused or failed")                                                  \
    X(slow_hands, "... by a leader whose disk is slow")                                            \
    X(upgrades, "releases upgraded")                                                               \
    X(steps_back, "... and taken back")                                                            \
    X(raises, "raises of the level asked")                                                         \
    X(raises_refused, "... refused")                                                               \
    X(levels_raised, "levels raised")                                                              \
    X(too_old, "nodes too old for their ledger")                                                   \
    X(proposals, "proposals")                                                                      \
    X(votes, "votes on them")                                                                      \
    X(minds_changed, "... by who had voted otherwise")                                             \
    X(executed, "proposals that came into force")                                                  \
    X(not_possible, "... that were not possible any more")                                         \
    X(voted_down, "... voted down")                                                                \
    X(expired, "... agreed on by too few until their date")                                        \
    X(withdrawn, "... withdrawn")                                                                  \
    X(settings_changed, "settings changed")                                                        \
    X(institutions_joined, "institutions that joined")                                             \
    X(newcomers, "... and got a first node")                                                       \
    X(institutions_left, "... that left")                                                          \
    X(nodes_voted, "changes of nodes that were voted on")                                          \
    X(keys_added, "keys of institutions added")                                                    \
    X(keys_revoked, "... revoked")                                                                 \
    X(keys_restored, "... given to who had lost them")                                             \
    X(late_refusals, "requests refused: a key is revoked")                                         \
    X(late_voids, "... or void for that")                                                          \
    X(old_answers, "answers to what a revoked key had signed")                                     \
    X(burnt, "machines burnt")                                                                     \
    X(hosts_lost, "one of two hosts lost, and nothing acknowledged")                               \
    X(hosts_lagging, "... though one of the other's disks lacked some")                            \
    X(recoveries, "ledgers recovered")                                                             \
    X(went_back, "rehearsals of going back to a block")                                            \
    X(went_back_stopped, "... with timers of a stopped contract")                                  \
    X(recovered_paused, "recoveries while a contract was paused")                                  \
    X(recovered_again, "... that were recovered before")                                           \
    X(log_only, "blocks that came in from a log alone")                                            \
    X(lost, "requests lost with their disks")                                                      \
    X(lost_answers, "... which had been answered")                                                 \
    X(lost_again, "... which were asked for again")                                                \
    X(lost_lists, "lists of what was lost, by a disk that turned up")                              \
    X(undecidable, "recoveries without an entry that a poorer disk had")                           \
    X(lost_heads, "complete heads of records that were lost")                                      \
    X(replaced, "watchers told that records are other ones")                                       \
    X(refused_documents, "recovery documents refused")                                             \
    X(ghosts, "nodes of an earlier epoch that come back")                                          \
    X(ghosts_left, "... and stop themselves")                                                      \
    X(calls, "calls")                                                                              \
    X(committed, "answers COMMITTED")                                                              \
    X(rejected, "... with outcome rejected")                                                       \
    X(refused, "answers REFUSED")                                                                  \
    X(prunings, "prunings of history")                                                             \
    X(pruned_installs, "checkpoints installed after one")                                          \
    X(pruned_answers, "pruned requests refused")                                                   \
    X(pruned_watches, "watches told of a pruning")                                                 \
    X(erasures, "erasures proposed")                                                               \
    X(rewrites, "rewrites of tables on small disks")                                               \
    X(rewrites_released, "... for which a node gave up its snapshots")                             \
    X(rewrites_stopped, "... that ran out of space")                                               \
    X(rewrites_waiting, "background work seen waiting for space")                                  \
    X(unknown, "answers UNKNOWN")                                                                  \
    X(reads, "linearizable reads")                                                                 \
    X(local_reads, "local reads")                                                                  \
    X(watched, "records watched")

struct world {
    struct options options;
    uint64_t now_ns;   /* the true time, from 0 */
    uint32_t weeks;    /* besides, in which nothing has happened */
    uint64_t steps;    /* done */
    uint64_t sequence; /* of the next event: equal times run in order of making */
    uint64_t random, random_net, random_product, random_work, random_member, random_store,
        random_copy, random_level, random_recover, random_council, random_keys, random_join,
        random_tail; /* streams of their own */
    uint64_t random_dishonest;
    uint64_t random_space;
    struct happening **heap;
    size_t heap_count, heap_capacity;
    uint32_t first_nodes; /* in the genesis */
    uint32_t founders;    /* institutions in the genesis */
    uint32_t hosts;       /* the first so many of them have nodes, in turn */
    uint32_t epoch;       /* 1: there was no recovery */
    uint32_t begun;       /* machines with which it began */
    uint32_t nodes;       /* machines so far: those after them have joined */
    struct machine *machines[SIM_NODES_MAX];
    struct net *net; /* what lies between the machines */
    struct client *clients[SIM_CLIENTS_MAX];
    uint32_t client_count;
    uint64_t checkpoint_bytes; /* of log between two checkpoints */
    uint64_t pace_ms;          /* clients think up to so long between two calls */
    struct checker *checker;
    struct model *model;
    struct sim_officer *officer;
    struct sim_releases *releases;
    struct sim_recovery *recovery;
    uint64_t recovery_documents; /* signed so far */
    struct sim_council *council;
    struct sim_pruning *pruning;
    struct sim_swarm *swarm; /* both NULL without --timers */
    struct swarm_book *swarm_book;
    struct past { /* an epoch that has ended, by number - 1 */
        struct machine *machines[SIM_NODES_MAX];
        uint32_t nodes;
        struct checker *checker;
        struct model *model;
        struct sim_officer *officer;
        struct known_head head;
        uint64_t kept; /* records that the next one began with */
    } past[SIM_EPOCHS_MAX];
    struct known_head head;
    struct fixture *fixture;      /* of the process, not of the history */
    struct arena signed_anew;     /* requests, with other keys than those of the genesis */
    uint32_t chance[FAULT_COUNT]; /* how often, in a million, when one is drawn; 0: never */
    bool healing;                 /* no new faults */
    struct directed {
        struct machine *slow; /* its disk is, or its clock is wrong, since then */
        uint64_t since_ns;
        bool handed; /* it does not lead any more */
    } directed;
    struct clock_faults {
        uint64_t random;
        struct machine *keeper; /* its clock is right; NULL: all are */
        struct machine *slow;   /* it has started with an old clock */
        struct machine *liar;
        bool creeps;            /* the liar adds a little to each block's time, instead of a year */
        bool lied;              /* ever */
        uint64_t behind_ns_max; /* of a new block; 0: other faults go on */
        bool knows_time;        /* a majority of clocks has been right since the nodes were */
        uint32_t weeks;         /* that had passed by then */
        uint64_t latest_ns;     /* of all blocks ever proposed */
    } clock_faults;
    struct liveness {
        struct bytes large;      /* the envelope that is slow to send; the fixture's */
        uint64_t transfer_ns;    /* how slow */
        uint64_t answered_ns;    /* when a probe last committed */
        uint64_t proven_ns;      /* when the newest committed probe was sent */
        uint32_t probes, target; /* in flight; the machine of the last one */
    } liveness;
    struct counts {
#define SIM_COUNT_FIELD(name, text) uint64_t name;
        SIM_COUNTS(SIM_COUNT_FIELD)
#undef SIM_COUNT_FIELD
    } counts;
};

/* ---- nodes: the ids of an epoch are its own (ledger/state/recovery.h) ---- */
uint64_t node_id(uint32_t epoch, uint32_t number);
uint32_t node_epoch(uint64_t id);
/* 0, 1, ... in its epoch. */
uint32_t node_number(uint64_t id);

/* Of a ledger that is founded with so many nodes. */
uint32_t founders_of(uint32_t nodes);
uint32_t hosts_of(uint32_t nodes);

/* ---- random: SplitMix64; each kind of decision has its own stream ---- */
uint64_t draw(uint64_t *stream);
/* A number below n (> 0). */
uint64_t draw_below(uint64_t *stream, uint64_t n);
/* True so often in a million. */
bool draw_chance(uint64_t *stream, uint32_t ppm);

/* ---- events ---- */
struct happening {
    uint64_t at_ns, sequence;
    void (*run)(struct happening *event);  /* frees what it is embedded in */
    void (*drop)(struct happening *event); /* frees it without running: the history is over */
    struct world *world;
};

/* Schedules an event, which belongs to the world from now on, after_ns from now. */
void world_after(struct world *w, struct happening *event, uint64_t after_ns);

/* Runs the next event; false: there is none. */
bool world_step(struct world *w);

/* Drops all events. */
void world_clear(struct world *w);

/* ---- telling ---- */
/* One line of the trace, if it is wanted: nothing in it may depend on keys or addresses. */
void trace(const struct world *w, const char *fmt, ...) __attribute__((format(printf, 2, 3)));

/* Something happened that never may: prints the seed and what it was, and ends the program. */
_Noreturn void violation(const struct world *w, const char *fmt, ...)
    __attribute__((format(printf, 2, 3)));

#endif
