/* The allowlist of jobs that need no session. Each runs as the gateway's `public_party`. */
#ifndef GATEWAY_PUBLIC_TABLE_H
#define GATEWAY_PUBLIC_TABLE_H

#include "gateway/gateway.h"
#include "gateway/jobs/table.h"

struct public_job;

struct public_run {
    const struct gateway *gateway;
    const struct public_job *job;
    struct bytes body;   /* from the caller */
    struct bytes result; /* from job_process_run; empty before that */
};

/* The functions run on the gateway's loop. */
struct public_job {
    const char *name;
    size_t body_bytes_max;
    const struct job *command;
    unsigned variant; /* for functions that several rows share */
    bool (*is_offered)(const struct gateway *g, const struct public_job *job);
    /* Validates the body and appends the command's request. A failure is the caller's fault. */
    err (*prepare)(const struct public_run *run, struct buf *ret, struct errtext *reterr);
    /* Appends the response. A failure is logged, and its text is kept from the caller. */
    err (*finish)(const struct public_run *run, struct buf *ret, struct errtext *reterr);
};

/* Returns NULL if this gateway offers no public job of that name. */
const struct public_job *public_table_find(const struct gateway *g, struct bytes name);

/* Appends the names of the offered jobs to a JSON array. */
void public_table_list(const struct gateway *g, struct json_t *names);

#endif
