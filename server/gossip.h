/* What the nodes say of themselves once a second, and the digests that are compared. */
#ifndef SERVER_GOSSIP_H
#define SERVER_GOSSIP_H

#include "consensus/consensus.h"
#include "ledger/ledger.h"
#include "server/frames.h"

struct node;

/* What another node last said of itself. */
struct told {
    uint64_t id;          /* 0: nothing yet */
    uint64_t received_ns; /* loop time */
    uint64_t term, height, position;
    uint64_t behind; /* blocks that it lacked when it said so, as far as this node knew */
    uint8_t digest[32];
    uint8_t role; /* enum consensus_role */
    bool draining;
    bool disk_slow;            /* by its own judgement, against the others */
    bool lost, hears_lost;     /* server/members/tables.h */
    bool stalled, log_stalled; /* server/monitor/progress.h */
    enum disk_level disk_level;
    uint64_t disk_free_bytes, sync_p99_us;
    int64_t certificate_days_left;
    char version[GOSSIP_TEXT_MAX + 1];
    uint64_t cosigned_size, cosigned_ns;
};

/* A digest this node reached, to be compared with what others say of that height. */
struct reached {
    uint64_t height, position; /* height 0: none */
    uint8_t digest[32];
};

void gossip_send(struct node *n);
/* The ledger has reached this head. */
void gossip_note(struct node *n, const struct ledger_head *head);
/* Brings what this node says of itself up to date. */
void gossip_describe_self(struct node *n);
void gossip_receive(struct node *n, uint64_t from, struct bytes frame);
struct told *gossip_of(struct node *n, uint64_t id);

/* The height that the voters have reached: the median of what they say, and at least our own, so
 * that no single node can make others look late. */
uint64_t gossip_height(struct node *n, const struct consensus_status *s);

#endif
