/* The host of the Raft driver: provides its log, clock and peer links, and tracks the leader. */
#ifndef SERVER_HOST_H
#define SERVER_HOST_H

#include "base/bytes.h"
#include "base/err.h"

struct node;

void host_init(struct node *n);
/* Opens the log, and describes its content in n->recovered. */
err host_open_log(struct node *n, struct errtext *reterr) ERR_MUST_USE;
/* Starts the driver, after bootstrapping the cluster on the first start. The state must be open. */
err host_open(struct node *n, struct errtext *reterr) ERR_MUST_USE;
void host_close(struct node *n);
/* Closes the driver and the log and reopens them from disk, as after a crash, which reads the log.
 * `between` may replace the state; if it is NULL, the state stays open. No block may be partly
 * applied. A failure ends the process. */
void host_reopen(struct node *n, void (*between)(struct node *n));
/* Passes a peer's frame to the driver. */
void host_receive(struct node *n, uint64_t from, struct bytes frame);
/* Counts an invalid frame, and logs it whenever the count has doubled. A peer that sends nothing
 * else must not fill this disk with log lines. */
void host_frame_refused(struct node *n, uint64_t from, const char *why);
/* Whether this node leads and may propose. */
bool host_leads(const struct node *n);
/* Returns the leader's id, or 0 if this node knows of none. */
uint64_t host_leader(const struct node *n);
/* Returns the leader of a recent term, or 0 if this node never knew it or has forgotten it. */
uint64_t host_leader_of(const struct node *n, uint64_t term);

#endif
