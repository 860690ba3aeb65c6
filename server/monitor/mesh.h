/* Which voters work, and which of them reach each other.
 *
 * A node knows its own links. It learns the others' from the alarms that every node sends each
 * second, so this needs no frame of its own. Loop thread only. */
#ifndef SERVER_MONITOR_MESH_H
#define SERVER_MONITOR_MESH_H

#include "consensus/consensus.h"
#include "server/monitor/alarms.h"

struct node;

/* The open directions between this node and a peer; a vote needs both. */
enum way { WAY_NONE, WAY_IN, WAY_OUT, WAY_BOTH };

/* *ret_silent_ms is the time since bytes last came from that peer, or UINT64_MAX if none ever
 * did. */
enum way mesh_way(const struct node *n, uint64_t id, uint64_t *ret_silent_ms);

/* Whether the peer `from` currently has this alarm about that node (0: about none). */
bool mesh_reports(const struct node *n, uint64_t from, enum alarm_code code, uint64_t about);

/* Whether nothing is known to be wrong with the link between two nodes. Either may be this one. */
bool mesh_linked(const struct node *n, uint64_t a, uint64_t b);

/* Whether a peer with a quorum still reaches the node `id`, well after this node lost contact. */
bool mesh_reached_by_others(struct node *n, uint64_t id);

/* The voters that could acknowledge entries if that node led, including itself. */
uint32_t mesh_support(struct node *n, const struct consensus_status *s, uint64_t id);

/* Whether that node, which may be this one, does not vote because its log is incomplete. */
bool mesh_abstains(const struct node *n, uint64_t id);

/* Whether that node, which may be this one, takes new entries: it is not installing a snapshot,
 * and is not ignored for its disk or its release. */
bool mesh_replicates(const struct node *n, const struct consensus_status *s, uint64_t id);

/* Reduces `ids` to the largest group of these nodes that all make progress and all reach each
 * other, and returns its size. */
uint32_t mesh_keep_healthy(struct node *n, const struct consensus_status *s, uint64_t ids[],
                           uint32_t count);

/* The size of that group among the voters. */
uint32_t mesh_healthy_voters(struct node *n, const struct consensus_status *s);

#endif
