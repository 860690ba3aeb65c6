/* Writes the Prometheus text exposition format 0.0.4. Pure. */
#ifndef SERVER_MONITOR_PROMETHEUS_H
#define SERVER_MONITOR_PROMETHEUS_H

#include "base/buf.h"
#include "storage/latency.h"

struct label {
    const char *name;   /* static */
    struct bytes value; /* any UTF-8 */
};

/* "# HELP" and "# TYPE"; the samples of the family follow. type: "counter", "gauge", "histogram".
 * help: one line without '\'. */
void prometheus_family(struct buf *out, const char *name, const char *type, const char *help);

void prometheus_sample(struct buf *out, const char *name, const struct label labels[], size_t count,
                       double value);

/* All samples of one histogram, in seconds. */
void prometheus_latency(struct buf *out, const char *name, const struct label labels[],
                        size_t count, const struct latency_buckets *took);

#endif
