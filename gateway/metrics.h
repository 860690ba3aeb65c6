/* The gateway's Prometheus metrics. They count, and name no caller. Loop thread only. */
#ifndef GATEWAY_METRICS_H
#define GATEWAY_METRICS_H

#include <stdint.h>

struct gateway;

enum { METRICS_STATUS_CLASSES = 6 };

struct metrics {
    struct http_server *server;                 /* NULL: none */
    uint64_t responses[METRICS_STATUS_CLASSES]; /* by the first digit of the HTTP status */
    uint64_t key_jobs_failed;
};

/* If the settings have `metrics`. A port that is in use is logged, and stops nothing. */
void metrics_listen(struct gateway *g);

void metrics_close(struct metrics *m);

void metrics_count_response(struct metrics *m, unsigned http_status);

#endif
