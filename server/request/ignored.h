/* The alarm `leader-ignores`: a follower names a leader that does not record a party's requests.
 *
 *   a forwarded request is refused,     this node finds it valid,     a *failure* of the leader,
 *   or still waits after WAITING_NS --> signatures included, and  --> counted for that party
 *                                       knows no excuse
 *
 * The alarm needs three failures that span IGNORED_NS. One dropped request is enough, because it
 * waits here that long even if its client gives up, unless its last seconds are excused. Refused
 * requests must be sent again, with the same id or a new one. Once the party is served through this
 * node, its count begins again, unless all its failures are of one request that is still missing.
 *
 * Only what this node observes itself excuses the leader: this node lags, its link broke, the
 * ledger is busy, or timers are firing. A condition that the leader publishes as an alarm, such as
 * a low disk, is an excuse only while it serves nobody else. The alarm is evidence for operators
 * and no proof, so nothing is refused automatically. Loop thread. */
#ifndef SERVER_REQUEST_IGNORED_H
#define SERVER_REQUEST_IGNORED_H

#include <stdint.h>

#include "proto/reason.h"

struct inflight;
struct ledger_result;
struct node;

void ignored_init(struct node *n);
void ignored_done(struct node *n);

/* The leader has refused this forwarded request. */
void ignored_refused(struct node *n, const struct inflight *r, enum reason reason);

/* Call while the requests of the block are still in the table. */
void ignored_applied(struct node *n, const struct ledger_result *result);

/* A link to or from that peer came up or went down, so frames may have been lost. */
void ignored_link_changed(struct node *n, uint64_t peer);

/* Call before the requests that have waited too long are given up. */
void ignored_second(struct node *n);

#endif
