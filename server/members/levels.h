/* Tracks the feature levels (ledger/state/level.h) that the peers support. On each link, after DISK
 * and START, a node sends its highest level; the first release sends nothing and supports level 1.
 * The level is raised only when all nodes support it. Afterwards a node that does not is cut off
 * from Raft, because it would apply blocks wrongly.
 *
 *   LEVELS   u8 version | u32 level known
 *
 * A node whose own release is too old for its ledger keeps its log and applies nothing. It serves
 * no client, transfers leadership, and continues once it runs a later release. Loop thread only. */
#ifndef SERVER_LEVELS_H
#define SERVER_LEVELS_H

#include "ledger/state/level.h"
#include "server/refusal.h"

struct node;

/* Sends this node's highest level on a new link. */
void levels_send(struct node *n, uint64_t to);
/* Frame LEVELS. */
void levels_received(struct node *n, uint64_t from, struct bytes frame);
/* Gossip has come. It follows LEVELS on every link, so a peer that sent none knows level 1. */
void levels_greeted(struct node *n, uint64_t from);

/* Returns the highest level that a node, which may be this one, supports; 1 if it has not said. */
uint32_t levels_known_by(const struct node *n, uint64_t id);

/* Whether that node supports the ledger's current level. */
bool levels_supported_by(const struct node *n, uint64_t id);

/* Whether the leader may propose a control block that raises the level; if not, *ret says why. Any
 * other request is admitted. */
bool levels_admit(struct node *n, const struct ledger_admission *a, struct refusal *ret);

/* Once a second. */
void levels_second(struct node *n);

#endif
