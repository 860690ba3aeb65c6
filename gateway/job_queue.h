/* The queue of jobs that run the CLI for the web UI. A task is one job for one caller:
 *
 *   WAITING --a slot is free--> ASKING the node whether the caller is still valid --> RUNNING
 *
 * A task is cancelled when its call ends. Loop thread only. */
#ifndef GATEWAY_JOB_QUEUE_H
#define GATEWAY_JOB_QUEUE_H

#include "gateway/call.h"
#include "gateway/jobs/table.h"

/* *ret is NULL if the settings have no job runner (`desk`). Fails with IO or INVALID. */
err job_queue_new(struct gateway *g, struct job_queue **ret, struct errtext *reterr) ERR_MUST_USE;

/* All calls must have ended. Accepts NULL. */
void job_queue_free(struct job_queue *d);

/* Whether the settings enable that job. Both arguments may be NULL. */
bool job_queue_offers(const struct job_queue *d, const struct job *job);

/* Whether a caller with this session or token may send the job a large body, as far as the gateway
 * knows. `session` is NULL if there is none. */
bool job_queue_takes_files(const struct job_queue *d, const struct job *job,
                           const struct bytes *session, bool token);

/* Returns false, after refusing the call, if the caller may not run that job. */
bool job_queue_admit(struct call *c, const struct job *job);

/* Queues the job of an admitted call, and responds by the call's deadline. */
void job_queue_start(struct call *c, const struct job *job);

/* Cancels the task, because its call is over. Accepts NULL. */
void job_queue_leave(struct job_queue_task *task);

#endif
