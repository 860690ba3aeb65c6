/* Runs the jobs of callers without a session. They have their own workers, queue and rate limit, so
 * that strangers cannot take the place of a signed-in user. Addresses are never logged: they could
 * reveal a care provider. Loop thread only. */
#ifndef GATEWAY_PUBLIC_QUEUE_H
#define GATEWAY_PUBLIC_QUEUE_H

#include "gateway/call.h"
#include "gateway/public_table.h"

/* *ret is NULL if the settings have no `public_party`. Fails with IO, INVALID, DENIED or
 * NOT_FOUND. */
err public_queue_new(struct gateway *g, struct public_queue **ret,
                     struct errtext *reterr) ERR_MUST_USE;

/* All calls must have ended. Accepts NULL. */
void public_queue_free(struct public_queue *q);

/* Refuses the call, or answers it before its deadline. */
void public_queue_start(struct call *c, const struct public_job *job);

/* Cancels the task, because its call is over. Accepts NULL. */
void public_queue_leave(struct public_task *task);

#endif
