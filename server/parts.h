/* The parts of one node, seen only inside server/. One loop thread owns all of it. */
#ifndef SERVER_PARTS_H
#define SERVER_PARTS_H

#include <sys/types.h>

#include "base/clock.h"
#include "base/limits.h"
#include "consensus/consensus.h"
#include "ledger/ledger.h"
#include "net/grpc.h"
#include "net/loop.h"
#include "net/peer.h"
#include "server/access/access_control.h"
#include "server/access/access_log.h"
#include "server/access/party_index.h"
#include "server/access/security_events.h"
#include "server/access/sessions.h"
#include "server/chain.h"
#include "server/checkpoint/checkpoint.h"
#include "server/checkpoint/purge.h"
#include "server/clock/clocks.h"
#include "server/config/config.h"
#include "server/disk_budget.h"
#include "server/frames.h"
#include "server/gossip.h"
#include "server/heads/heads.h"
#include "server/heads/lies.h"
#include "server/heads/marks.h"
#include "server/members/members.h"
#include "server/members/step_down.h"
#include "server/monitor/alarms.h"
#include "server/monitor/backup_age.h"
#include "server/monitor/metrics.h"
#include "server/monitor/pace.h"
#include "server/monitor/progress.h"
#include "server/monitor/recent.h"
#include "server/refusal.h"
#include "server/request/abandoned.h"
#include "server/request/deferred_refusals.h"
#include "server/request/inflight.h"
#include "server/request/outcome.h"
#include "server/request/person_quota.h"
#include "server/request/queue.h"
#include "server/request/timer_blocks.h"
#include "server/request/verify.h"
#include "server/service/hourly_counts.h"
#include "server/service/read_scheduler.h"
#include "server/service/reads.h"
#include "server/service/row_index_builder.h"
#include "storage/kv.h"
#include "storage/logstore.h"

/* A peer whose link was cut because of a malformed frame, and how often; id 0: a free place. */
struct garbled {
    uint64_t id, count;
};

/* The alarms that a node last told, this one too; id 0: a free place. */
struct heard {
    uint64_t id, received_ns; /* loop time */
    struct frame_alarms said;
};

struct query;

struct node {
    struct config config;
    struct clock clock;
    struct clocks clocks; /* ledger time */
    struct loop *loop;
    struct kv *kv;
    struct ledger *ledger;
    struct logstore *log;
    struct consensus *consensus;
    struct peer_links *links;
    struct grpc_server *grpc;
    struct http_server *metrics_port; /* metrics_port.c; NULL: none */
    struct verify *verify;
    struct pool *names; /* looks up peers' names: one that hangs must not hold up signatures */
    struct loop_wake *log_wake;
    struct loop_signal *signals[2], *hangup;
    uint64_t id;          /* Raft id of this node */
    struct bytes genesis; /* owned */
    uint64_t started_ns;  /* loop time */
    int64_t certificate_not_after_s;
    uint64_t authorities_height; /* of the ledger's last change of them that this node follows */
    uint32_t authorities_level;  /* ... and the ledger's level then */
    bool authorities_outdated;   /* read while catching up, and to be read again afterwards */
    bool authorities_refused;    /* it has said that it cannot follow them */
    uint64_t authority_ends_of; /* which change the next is from: its height + 1; 0: not read yet */
    int64_t authority_ends_s[INSTITUTIONS_MAX]; /* then, Unix time; in the ledger's order */
    struct metrics metrics;

    /* Set by node.c, so that lower parts can notify higher ones without depending on them. */
    void (*on_link_lost)(struct node *n, uint64_t id); /* calls to that peer get no answer */
    void (*on_unhealthy)(struct node *n);              /* clients are no longer served */

    /* host.c: what the driver asks of this node */
    struct loop_hook after_turn;
    struct loop_timer consensus_timer;
    struct loop_task state_task;
    enum consensus_role role; /* as last told */
    uint64_t term;
    enum consensus_role role_seen; /* as last acted upon */
    uint64_t term_seen;
    struct buf packet;                   /* encoding of the packet under way */
    uint64_t clock_ms;                   /* last answer of now_ms: never goes back */
    struct logstore_recovered recovered; /* between opening the log and starting the driver */
    struct loop_task reset_task;         /* an install was given up */
    struct loop_task restored_task;      /* the state was replaced */
    struct pace pace;                    /* how late the loop and the heartbeats were */
    bool lost_tail;                      /* lost_tail.h */
    uint64_t frames_refused;
    struct garbled garbled[NODES_MAX];
    struct write *unwritten; /* failed writes: the driver refers to them until it is closed */
    bool appended;           /* the frame just received made the log longer */
    struct {
        uint64_t term, leader;
    } leaders[LEADERS_KEPT]; /* by term modulo their number */

    /* apply.c */
    struct chain chain;
    struct loop_task apply_task;
    struct loop_timer apply_timer;  /* runs while the state is busy */
    struct consensus_next applying; /* index 0: nothing is out */
    bool applying_begun;

    struct spill *spill; /* evicts compiled contracts and read policies */

    /* checkpoint.c */
    struct checkpoints checkpoints;

    /* submit.c */
    struct inflight_table inflight;
    struct sequence *sequences; /* sequence.c: the calls that wait */
    struct person_quotas quotas;
    struct block_queue queue; /* QUEUED */
    struct loop_task pump_task;
    struct timer_blocks timer_blocks;
    bool proposing;   /* inside consensus_submit: signatures are verified already */
    struct buf block; /* encoding of the block under way */
    struct tail {     /* the last block of the log, as far as this leader made it */
        bool known;
        uint64_t index, term;
        struct ledger_block_facts block;
    } tail;

    struct deferred_refusals deferred_refusals;
    struct outcomes outcomes; /* outcome.c */
    struct abandoned_requests abandoned;
    struct ignored *ignored; /* ignored.c; owned */

    /* reads.c */
    struct read_list reads;
    struct loop_task reads_task;

    /* query.c: queries that are read piece by piece */
    struct long_queries {
        size_t large_count; /* open queries of over QUERY_BYTES_MAX */
        struct query_queue {
            struct query *first, **last;
            size_t count;
        } pages, scans;  /* a query moves on to the second when it costs more than a full page */
        bool scans_turn; /* they alternate */
        struct loop_task task;
        const void *trial; /* backtest.c: the one that is computed; NULL: none */
    } long_queries;
    struct lane lane; /* read_scheduler.c */

    /* decide.c */
    struct decide_queue {
        struct decide *first, **last; /* those that may run */
        size_t count;                 /* these, and those that wait for their read */
        struct loop_task task;
    } decisions;

    struct contract_views contract_views;
    struct party_index index;
    struct row_index_builder row_index_builder;
    struct sessions sessions;
    struct security_log security_log;
    struct access_log access_log;

    /* watch.c */
    struct watcher *watchers;
    struct loop_task watch_task;
    struct health_watch *health_watches; /* health.c */

    /* members.c, disks.c, leadership.c */
    struct members members;
    struct leadership leadership;
    struct leadership_asked leadership_asked;
    struct step_down step_down;
    struct progress_monitor progress;
    struct disk_probe *disk_probe; /* owned */

    struct heads heads; /* heads.c */
    struct lies lies;   /* lies.c */
    struct marks marks; /* marks.c */

    /* gossip.c, status.c */
    struct told told[NODES_MAX];
    struct reached reached[DIGESTS_KEPT];        /* by height modulo their number */
    struct loop_timer second_timer, drain_timer; /* node.c */
    struct loop_timer beat_timer;                /* node.c: the service manager is waiting */
    struct raised raised[ALARMS_RAISED_MAX];     /* alarms.c */
    struct heard heard[NODES_MAX];               /* status.c */

    struct scrub *scrub; /* scrub.c; owned */
    struct backups backups;
    struct hours hours;
    struct recent recent;

    /* repair.c */
    struct {
        bool wanted;       /* the state is damaged */
        bool said;         /* why it waits */
        bool from_log;     /* no checkpoint is needed: all entries are there */
        uint64_t again_ns; /* no attempt before; loop time */
        struct loop_task task;
        struct loop_timer timer;
    } repair;

    struct purge purge; /* purge.c */

    /* migration.c */
    struct {
        uint32_t founded;  /* of a state that is made from genesis on */
        pid_t worker;      /* the process that makes the state again; 0: none */
        bool made;         /* what it made waits to take the place of the state */
        bool cleared;      /* nothing lies about */
        uint64_t again_ns; /* no process before; loop time */
        uint64_t log_first, log_last;
        struct loop_task task;
    } layout;

    /* disk.c */
    uint64_t disk_free_bytes;
    enum disk_level disk_level;  /* of this node */
    enum disk_level disks_short; /* too few voters are better than this; ROOM: enough are */
    uint64_t disk_handed_ns;     /* loop time of the last hand-over for it; 0: none */
    struct disk_budget budget;

    uint16_t client_port;
    bool draining, stopping;
    uint64_t drain_until_ns;
    char failing[ERR_TEXT_MAX]; /* why it will stop once another leads; empty: it will not */
    uint64_t fail_from_ns;      /* not before; 0: at once */
    uint64_t fail_at_ns;        /* not later, though it leads */
    struct loop_timer fail_timer;
    char failure[ERR_TEXT_MAX]; /* why the node stops by itself; empty: it does not */
};

#endif
