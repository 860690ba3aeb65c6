/* The desk: what only the command can do, for pages. A task is one job for one caller:
 *
 *      WAITING --a place is free--> ASKING the node whether the caller still counts --> RUNNING
 *
 * It ends with its call, whenever that is. Loop only. */
#ifndef GATEWAY_JOB_QUEUE_H
#define GATEWAY_JOB_QUEUE_H

#include "gateway/call.h"
#include "gateway/jobs/table.h"

/* *ret is NULL if the settings have no desk. IO, INVALID. */
err desk_new(struct gateway *g, struct desk **ret, struct errtext *reterr) ERR_MUST_USE;

/* After all calls. Accepts NULL. */
void desk_free(struct desk *d);

/* Accepts NULL for both. */
bool desk_offers(const struct desk *d, const struct job *job);

/* Whether one who bears that may hand files to the job, as far as the gateway knows. session: NULL
 * if there is none. */
bool desk_takes_files(const struct desk *d, const struct job *job, const struct bytes *session,
                      bool token);

/* False: it has ended the call, whose caller may not ask for that job. */
bool desk_admit(struct call *c, const struct job *job);

/* Of a call that was admitted; answers in time. */
void desk_start(struct call *c, const struct job *job);

/* The call is over. Accepts NULL. */
void desk_leave(struct desk_task *task);

#endif
