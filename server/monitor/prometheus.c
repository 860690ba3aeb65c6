#include "server/monitor/prometheus.h"

#include <stdio.h>

#include "base/clock.h"

void prometheus_family(struct buf *out, const char *name, const char *type, const char *help)
{
    buf_printf(out, "# HELP %s %s\n# TYPE %s %s\n", name, help, name, type);
}

static void put_value(struct buf *out, struct bytes value)
{
    for (size_t i = 0; i < value.size; i++) {
        uint8_t c = value.data[i];
        if (c == '\n') {
            buf_put_text(out, "\\n");
            continue;
        }
        if (c == '"' || c == '\\') {
            buf_put_u8(out, '\\');
        }
        buf_put_u8(out, c);
    }
}

/* Omits the closing brace, because a histogram adds `le`. Returns whether it wrote an opening
 * one. */
static bool put_labels(struct buf *out, const struct label labels[], size_t count)
{
    for (size_t i = 0; i < count; i++) {
        buf_printf(out, "%s%s=\"", i == 0 ? "{" : ",", labels[i].name);
        put_value(out, labels[i].value);
        buf_put_u8(out, '"');
    }
    return count > 0;
}

void prometheus_sample(struct buf *out, const char *name, const struct label labels[], size_t count,
                       double value)
{
    buf_put_text(out, name);
    bool open = put_labels(out, labels, count);
    buf_printf(out, "%s %.15g\n", open ? "}" : "", value);
}

static void put_bucket(struct buf *out, const char *name, const struct label labels[], size_t count,
                       const char *bound, uint64_t value)
{
    buf_printf(out, "%s_bucket", name);
    bool open = put_labels(out, labels, count);
    buf_printf(out, "%sle=\"%s\"} %llu\n", open ? "," : "{", bound, (unsigned long long)value);
}

void prometheus_latency(struct buf *out, const char *name, const struct label labels[],
                        size_t count, const struct latency_buckets *took)
{
    char part[64];
    uint64_t sum = 0;
    for (size_t i = 0; i < LATENCY_BUCKETS; i++) {
        char bound[32];
        sum += took->counts[i];
        snprintf(bound, sizeof bound, "%.9g", (double)latency_bounds_ns[i] / (double)NS_PER_S);
        put_bucket(out, name, labels, count, bound, sum);
    }
    sum += took->counts[LATENCY_BUCKETS];
    put_bucket(out, name, labels, count, "+Inf", sum);
    snprintf(part, sizeof part, "%s_sum", name);
    prometheus_sample(out, part, labels, count, (double)took->sum_ns / (double)NS_PER_S);
    snprintf(part, sizeof part, "%s_count", name);
    prometheus_sample(out, part, labels, count, (double)sum);
}
