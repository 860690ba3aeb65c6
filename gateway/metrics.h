/* The gateway's Prometheus metrics. They are counts, and name no caller. Loop thread only. */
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

/* Listens if the settings have `metrics`. A port that is in use is only logged. */
void metrics_listen(struct gateway *g);

void metrics_close(struct metrics *m);

void metrics_count_response(struct metrics *m, unsigned http_status);

#endif
