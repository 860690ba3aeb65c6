/* Converts a command's standard error into the `messages` and `findings` of a job's response. The
 * input has the JSON records of cli/common/findings_report.h, mixed with lines of plain text. */
#ifndef GATEWAY_JOBS_MESSAGES_H
#define GATEWAY_JOBS_MESSAGES_H

#include "base/buf.h"

/* Appends both members, without braces. With `redact`, omits what concerns a stored list, because
 * it may quote other people's cells. The caller checks ret->overflow. */
void job_messages_put(struct bytes errors, bool redact, struct buf *ret);

#endif
