/* Gossip: the status that each node sends once a second, with the digests that reveal
 * divergence. */
#ifndef SERVER_GOSSIP_H
#define SERVER_GOSSIP_H

#include "consensus/consensus.h"
#include "ledger/ledger.h"
#include "server/frames.h"

struct node;

/* A peer's latest status. */
struct told {
    uint64_t id;          /* 0: nothing yet */
    uint64_t received_ns; /* loop time */
    uint64_t term, height, position;
    uint64_t behind; /* blocks that the peer lacked then, as far as this node knew */
    uint8_t digest[32];
    uint8_t role; /* enum consensus_role */
    bool draining;
    bool disk_slow;            /* in the peer's own view, compared with the others */
    bool lost, hears_lost;     /* server/members/tables.h */
    bool stalled, log_stalled; /* server/monitor/progress.h */
    enum disk_level disk_level;
    uint64_t disk_free_bytes, sync_p99_us;
    int64_t certificate_days_left;
    char version[GOSSIP_TEXT_MAX + 1];
    uint64_t cosigned_size, cosigned_ns;
};

/* A digest of this node, kept to compare with the peers' digests at that height. */
struct reached {
    uint64_t height, position; /* height 0: none */
    uint8_t digest[32];
};

void gossip_send(struct node *n);
/* The ledger has reached this head. */
void gossip_note(struct node *n, const struct ledger_head *head);
/* Updates this node's own status. */
void gossip_describe_self(struct node *n);
void gossip_receive(struct node *n, uint64_t from, struct bytes frame);
struct told *gossip_of(struct node *n, uint64_t id);

/* Returns the height that the voters have reached: the median of their reports, and at least this
 * node's own. So no single node can make the others seem to lag. */
uint64_t gossip_height(struct node *n, const struct consensus_status *s);

#endif
