/* The address for those who watch this node: HTTP, `metrics:` in node.yaml. */
#ifndef SERVER_MONITOR_METRICS_PORT_H
#define SERVER_MONITOR_METRICS_PORT_H

#include "base/err.h"

struct node;

/* Listens if it is configured. INVALID: no address. Whatever else goes wrong is said in the log,
 * and the node goes on without: nobody's ledger waits for figures. */
err metrics_port_open(struct node *n, struct errtext *reterr) ERR_MUST_USE;

/* Harmless when it is not open. */
void metrics_port_close(struct node *n);

#endif
