/* A node's Prometheus metrics. Events are counted here, in memory; values from the status are read
 * at each scrape. docs/reference/metrics.md lists them. Keep names and labels stable, because
 * users' dashboards and alerts depend on them. Loop thread only. */
#ifndef SERVER_MONITOR_METRICS_H
#define SERVER_MONITOR_METRICS_H

#include "base/buf.h"
#include "net/grpc.h"
#include "proto/reason.h"
#include "storage/latency.h"

struct node;

enum { METRICS_REASONS = 64 }; /* above every reason code */

struct metrics_method {
    uint64_t ended[GRPC_STATUS_MAX + 1]; /* calls, by status */
    struct latency_buckets took;         /* of unary calls */
};

struct metrics {
    struct metrics_method *methods; /* owned; in the order of services_methods, then the unknown */
    uint64_t refused[METRICS_REASONS]; /* by reason; 0: one that only a newer node knows */
    uint64_t leader_changes;
    uint64_t started_wall_ns;
};

void metrics_init(struct node *n);
void metrics_done(struct node *n);

/* grpc_server_options.on_end; ctx is the node. */
void metrics_call_ended(void *ctx, const struct grpc_method *method, enum grpc_status status,
                        uint64_t begun_ns);

/* Appends everything, in Prometheus' text format. */
void metrics_write(struct node *n, struct buf *out);

#endif
