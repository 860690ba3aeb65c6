/* Who knows which levels of the ledger (ledger/state/level.h). Every node tells on each link, after
 * DISK and START, up to which level it can judge blocks; the first release tells nothing, and knows
 * level 1. So the level is raised only when all who take part know it, and afterwards a node that
 * does not is neither heard nor told anything of Raft: it would judge the blocks wrongly.
 *
 *   LEVELS   u8 version | u32 level known
 *
 * A node whose own release is too old for its ledger keeps its log and applies nothing: it serves
 * no client, hands leadership over, and goes on once it runs a later release. Loop thread only. */
#ifndef SERVER_LEVELS_H
#define SERVER_LEVELS_H

#include "ledger/state/level.h"
#include "server/refusal.h"

struct node;

/* On a new link to that node. */
void levels_tell(struct node *n, uint64_t to);
/* Frame LEVELS. */
void levels_heard(struct node *n, uint64_t from, struct bytes frame);
/* Gossip has come. It follows LEVELS on every link, so a peer that sent none knows level 1. */
void levels_greeted(struct node *n, uint64_t from);

/* The highest level that a node knows, as far as it is known here; this one too. */
uint32_t levels_known_by(const struct node *n, uint64_t id);

/* Whether that node can judge the ledger's next block. */
bool levels_suit(const struct node *n, uint64_t id);

/* For a leader, before a control block enters the log: true, or the refusal. */
bool levels_admit(struct node *n, const struct ledger_admission *a, struct refusal *ret);

/* Once a second. */
void levels_second(struct node *n);

#endif
