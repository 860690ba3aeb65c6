/* The HTTP port for metrics and health checks, `metrics:` in node.yaml. */
#ifndef SERVER_MONITOR_METRICS_PORT_H
#define SERVER_MONITOR_METRICS_PORT_H

#include "base/err.h"

struct node;

/* Listens if a port is configured. Fails with INVALID for a malformed address. Any other failure is
 * only logged, because the ledger must run without metrics too. */
err metrics_port_open(struct node *n, struct errtext *reterr) ERR_MUST_USE;

/* Harmless when it is not open. */
void metrics_port_close(struct node *n);

#endif
