/* Whether this node is worth keeping, and whether clients should be sent to it: for systemd, for
 * orchestrators (/livez, /readyz) and for clients (grpc.health.v1). */
#ifndef SERVER_SERVICE_HEALTH_H
#define SERVER_SERVICE_HEALTH_H

#include "net/grpc.h"
#include "net/http.h"

struct node;

/* Does it work? AGAIN: it is about to end by itself, or its disk has hung for long. Whoever gets
 * no answer at all has found a process that hangs. */
err health_live(const struct node *n, struct errtext *reterr) ERR_MUST_USE;

/* Does it serve reads, those that must see the newest too? AGAIN: not now, and why, in words of an
 * operator. A node that waits for others is live and not ready. */
err health_ready(struct node *n, struct errtext *reterr) ERR_MUST_USE;

/* Each second: tells the service manager when the start is over, and how this node is. */
void health_second(struct node *n);

/* GET /livez and /readyz: 200 "ok", or 503 and why. ctx is the node. */
void health_live_get(void *ctx, const struct http_request *request, struct http_answer *ret);
void health_ready_get(void *ctx, const struct http_request *request, struct http_answer *ret);

void health_check_call(struct grpc_call *call, struct bytes message);
void health_watch_call(struct grpc_call *call, struct bytes message);
void health_watch_cancel(struct grpc_call *call);
/* Tells those who watch the health of a service if it changed. */
void health_wake(struct node *n);

#endif
