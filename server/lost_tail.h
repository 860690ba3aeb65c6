/* A node whose log has lost its tail: entries that it had synced, acknowledged and applied.
 *
 * Damage to the last writes before a crash looks like a torn write, but the signed tree head or the
 * state proves that the log was longer (resume.h). The node then abstains from elections
 * (consensus/abstain.c) until the leader has restored its log.
 *
 *   data/log-incomplete   an empty file that exists meanwhile. The node may have acknowledged more
 *                         than it signed, so a restart halfway must not end the abstention
 *
 * Loop thread only. */
#ifndef SERVER_LOST_TAIL_H
#define SERVER_LOST_TAIL_H

#include "base/err.h"

struct node;

/* Sets n->lost_tail if an earlier run had not caught up. Fails with IO. */
err lost_tail_open(struct node *n, struct errtext *reterr) ERR_MUST_USE;

/* Sets n->lost_tail durably. The Raft driver must not be open yet. Fails with FULL or IO. */
err lost_tail_record(struct node *n, struct errtext *reterr) ERR_MUST_USE;

/* Raises the alarm, or ends the abstention once the node has caught up. */
void lost_tail_second(struct node *n);

#endif
