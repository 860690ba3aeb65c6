/* Tries the gateway's credentials at start, after a reload and every five minutes, so that the
 * operator hears of a failure before a resident does. Loop thread only; a worker tries them. */
#ifndef GATEWAY_MONITOR_H
#define GATEWAY_MONITOR_H

#include <jansson.h>

#include "gateway/gateway.h"

err monitor_new(struct gateway *g, struct monitor **ret, struct errtext *reterr) ERR_MUST_USE;

/* Accepts NULL. */
void monitor_free(struct monitor *m);

/* Checks now, or after the check that is under way. */
void monitor_check(struct monitor *m);

/* Returns the findings of the last check (clients/core/diagnosis.h), or NULL before the first. */
const json_t *monitor_findings(const struct monitor *m);

/* Logs the problems that are not among those `before`, which may be NULL. Returns how many. */
size_t monitor_log_problems(const json_t *findings, const json_t *before);

#endif
