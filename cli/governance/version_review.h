/* What an institution is told before it signs or votes for new versions. It is advice:
 * a failure to obtain it never stops a command, and warnings go to standard error.
 *
 *   {"shadowed":{"version":3,"by":2,"effective":"2026-12-01"},   the new version ends before today
 *    "timers":{...},                                             timer_review.h
 *    "multiplying":[{"version":3,"line":21,"event":"tick"}],     schedules itself in a loop
 *    "stale_terms":[{"version":3,"line":21,"event":"tick",       rules/tools/timer_chains.h
 *                    "term":"fee"}],
 *    "kept_roles":[{...}],                                       handover_review.h
 *    "restores":[{...}]}                                         restoration.h
 *
 * A key is missing if there is nothing to say. `args` are those of contract_deploy actions for one
 * contract, in order. */
#ifndef CLI_GOVERNANCE_VERSION_REVIEW_H
#define CLI_GOVERNANCE_VERSION_REVIEW_H

#include <jansson.h>

#include "cli/common/i18n.h"
#include "cli/common/session.h"
#include "clients/core/request.h"

/* A new object. If it is not empty, it also has "contract". */
json_t *version_review_json(struct session *s, const struct bytes *args, size_t count);

/* The same for one version, together with those of its contract that proposal `after` and its
 * predecessors deploy first. `after` may be 0. */
json_t *version_review_json_after(struct session *s, uint64_t after, struct bytes args);

/* Prints an object with these keys on standard output, or in English on standard error. */
void version_review_print(const json_t *review, const struct reader *r);
void version_review_complain(const json_t *review);

/* The same lines, in the reader's arena. */
const char *version_review_text(const json_t *review, const struct reader *r);

/* Reviews and complains. */
void version_review_warn(struct session *s, const struct bytes *args, size_t count);
void version_review_warn_after(struct session *s, uint64_t after, struct bytes args);

/* The same if an open proposal deploys a contract; otherwise its brake_review.h. */
void version_review_warn_vote(struct session *s, uint64_t number);

/* The same for what a request deploys, proposes or votes for. */
void version_review_warn_request(struct session *s, const struct body *body);

#endif
