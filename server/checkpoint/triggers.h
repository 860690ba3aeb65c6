/* Snapshots besides those of the log interval. Replay time follows the number of records, which can
 * be large while the log is small. The triggers depend only on replicated state, so all nodes
 * choose the same blocks. Loop thread only. */
#ifndef SERVER_CHECKPOINT_TRIGGERS_H
#define SERVER_CHECKPOINT_TRIGGERS_H

#include "ledger/ledger.h"

struct node;

/* Whether the block just applied has added a node. */
bool triggers_node_added(const struct ledger *l);

/* Whether the block just applied is the first of a UTC day, and the record count passed a threshold
 * on the day of the block `before`. Each threshold is a tenth above the last. */
bool triggers_daily(const struct ledger *l, const struct ledger_head *before);

/* Whether any node that was added after the genesis has not reported a block yet. */
bool triggers_any_node_empty(struct node *n);

/* Whether replication to an empty node should wait for the snapshot that is being made for it.
 * Once it had received the start of the log, it would replay all of it. */
bool triggers_delay_replication(struct node *n, uint64_t peer);

#endif
