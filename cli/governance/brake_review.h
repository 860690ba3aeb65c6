/* What an institution is told before it signs or votes for a resume or a cancellation of timers,
 * as if that took effect now. It is advice, as version_review.h is.
 *
 *   {"contract":"club.town","resume":{"grace_s":3600,"grace_end_s":1798761600,"timers":100,
 *                                     "complete":true,"same_rules":true}}
 *   {"contract":"club.town","cancel":{"timers":100,"waiting":120,"complete":true}}
 *
 * A resume postpones `timers` or, if grace_s is 0, fires them at once. `same_rules`: no version was
 * deployed since the pause began. If a count is not `complete`, it is a lower bound for a resume
 * and an upper bound for a cancellation. A resume whose grace period could do harm also has this,
 * with the kind `price` or `timer` (rules/tools/grace_risk.h):
 *
 *   "risk":{"kind":"price","version":1,"event":"park","line":12} */
#ifndef CLI_GOVERNANCE_BRAKE_REVIEW_H
#define CLI_GOVERNANCE_BRAKE_REVIEW_H

#include <jansson.h>

#include "cli/common/i18n.h"
#include "cli/common/session.h"

/* A new object; NULL for another action, or if the node does not tell. */
json_t *brake_review_json(struct session *s, struct bytes action, struct bytes args);

/* Prints an object with these keys on standard output. */
void brake_review_print(const json_t *review, const struct reader *r);

/* Reviews, and prints in English on standard error. */
void brake_review_warn(struct session *s, struct bytes action, struct bytes args);

/* For the commands that build a request. Fails with DENIED if it asks for a grace period that has a
 * risk. The ledger accepts such a request from another client, so voters are warned too. */
err brake_review_check(struct session *s, struct bytes action, struct bytes args) ERR_MUST_USE;

#endif
