/* The peers that this node refuses: it closes their links, does not dial them and accepts none of
 * their connections. To Raft they are down, so the others elect a leader and can vote them out.
 *
 *     the setting refuse_peers ----------------------------------+
 *                                                                +--> node table of the links
 *     a proven fault --> suspect for auto_refuse_s --> quorum? --+
 *
 * The setting is the operator's decision and always holds. A suspect is refused only while the
 * other voters that answer are a quorum, earlier suspects first. So no fault, real or mistaken, and
 * no series of them makes this node cut off a voter that it cannot do without. Loop thread. */
#ifndef SERVER_MEMBERS_REFUSED_PEERS_H
#define SERVER_MEMBERS_REFUSED_PEERS_H

#include <stddef.h>
#include <stdint.h>

#include "base/err.h"
#include "base/limits.h"

struct node;

struct peer_set {
    uint64_t ids[NODES_MAX];
    size_t count;
};

struct suspect {
    uint64_t id;
    uint64_t since_ns; /* loop time */
    char reason[128];
};

struct refused_peers {
    struct peer_set configured;
    bool resolved;                      /* each entry of the setting has been found */
    struct suspect suspects[NODES_MAX]; /* oldest first */
    size_t suspect_count;
    struct peer_set in_force;
};

/* Refuses a peer for `auto_refuse_s`. Only for a fault that this peer has committed for certain.
 * The reason completes "because it ...", as in "proposed a void block", and is copied. May be
 * called anywhere, also in a callback of the driver: the links close in a task of their own, so a
 * few more frames can arrive. A repeated call for a suspect changes nothing. */
void peer_refuse_for_a_while(struct node *n, uint64_t id, const char *reason);

bool peer_is_refused(const struct node *n, uint64_t id);

/* Finds the nodes that a value of `refuse_peers` names; `setting` may be NULL. Fails with INVALID
 * if an entry is unknown, ambiguous or this node. *ret then holds the other entries. */
err refused_peers_resolve(const struct node *n, const char *setting, struct peer_set *ret,
                          struct errtext *reterr) ERR_MUST_USE;

/* The setting has changed, and names these nodes. They stay the same when the table changes. */
void refused_peers_configure(struct node *n, const struct peer_set *named);

/* Applies the setting before the links open. A bad entry raises an alarm and is tried again each
 * second: the table may have changed since it was written, and the node must start all the same. */
void refused_peers_open(struct node *n);

/* Decides who is refused now and updates the alarms. Returns true if the set has changed, so that
 * the links must be updated. */
bool refused_peers_review(struct node *n);

void refused_peers_second(struct node *n);

#endif
