/* Notices a data directory that was deleted, replaced or unmounted, and a disk that hangs while the
 * ledger is idle. Writes to an open file keep succeeding after it has lost its name, so the node
 * would otherwise acknowledge entries that no restart can find.
 *
 * Once a second, a worker compares the directory with what the node has written:
 *
 *   log/term, the newest segment, the state   the node stops
 *   signed, identity, starts                  it rewrites them from memory, then stops
 *   older segments, log/snapshot              alarm log-damaged; a later snapshot replaces them
 *
 * While the log is idle, the worker also syncs log/probe. progress.h reports a probe that does not
 * return. Contents are the scrub's job. Loop thread only. */
#ifndef SERVER_MONITOR_DISK_PROBE_H
#define SERVER_MONITOR_DISK_PROBE_H

#include "base/err.h"

struct node;

/* Call once log, state, identity and heads are open. IO. */
err disk_probe_open(struct node *n, struct errtext *reterr) ERR_MUST_USE;
/* Waits for a running probe and discards its result. Accepts a node without a probe. */
void disk_probe_close(struct node *n);

/* The state or log was reopened, which may replace files. Accepts a node without a probe. */
void disk_probe_reopened(struct node *n);

/* Starts a probe unless one is pending. */
void disk_probe_second(struct node *n);
bool disk_probe_is_pending(const struct node *n);

/* Whether the last probe missed an older segment or log/snapshot. */
bool disk_probe_misses_history(const struct node *n);

#endif
