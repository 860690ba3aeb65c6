/* Liveness and readiness, for systemd, for orchestrators (/livez, /readyz) and for clients
 * (grpc.health.v1). */
#ifndef SERVER_SERVICE_HEALTH_H
#define SERVER_SERVICE_HEALTH_H

#include "net/grpc.h"
#include "net/http.h"

struct node;

/* Fails with AGAIN if the node is about to stop itself, or its disk has hung for long. A probe that
 * gets no answer at all has found a hung process. */
err health_live(const struct node *n, struct errtext *reterr) ERR_MUST_USE;

/* Fails with AGAIN, and a reason for the operator, unless the node can serve linearizable reads. A
 * node that waits for peers is live but not ready. */
err health_ready(struct node *n, struct errtext *reterr) ERR_MUST_USE;

/* Call it once a second. Reports the end of startup and the node's status to the service
 * manager. */
void health_second(struct node *n);

/* GET /livez and /readyz: 200 "ok", or 503 and why. ctx is the node. */
void health_live_get(void *ctx, const struct http_request *request, struct http_answer *ret);
void health_ready_get(void *ctx, const struct http_request *request, struct http_answer *ret);

void health_check_call(struct grpc_call *call, struct bytes message);
void health_watch_call(struct grpc_call *call, struct bytes message);
void health_watch_cancel(struct grpc_call *call);
/* Sends each health watch the status of its service, if that has changed. */
void health_wake(struct node *n);

#endif
