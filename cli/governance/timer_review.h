/* Counts the waiting timers that new versions of a contract would not reach, or would reject. A
 * timer is evaluated by the version in force on its legal date. */
#ifndef CLI_GOVERNANCE_TIMER_REVIEW_H
#define CLI_GOVERNANCE_TIMER_REVIEW_H

#include <jansson.h>

#include "cli/governance/version_list.h"

struct timer_review {
    struct bytes contract;
    const struct version_history *after;      /* ends with the new versions */
    const struct rules_program *const *added; /* those, in the same order */
    size_t added_count;
};

/* A new object. A reason is `earlier` (the timers' legal date is before `date`, when a new version
 * begins), `later` (an older version takes over on `date`), `no_event`, `arguments`, `dated` (the
 * new version adds it to their event), or `hidden` (the new version changes a timer event, and the
 * caller may not see which one these have).
 *
 *   {"complete":true,"groups":[{"reason":"earlier","version":1,"date":"2026-12-31","count":144,
 *                               "events":["charge"],"first_legal":"2026-12-29"}]}
 *
 * `complete` is false if the listing failed or took too long; the counts are then lower bounds.
 * NULL: the caller may not list timers. */
json_t *timer_review(struct session *s, const struct timer_review *review);

/* Visits a contract's waiting timers in the order in which they fire, until the visitor returns
 * false. LIMIT: there are more than a signer should wait for. */
struct timer_shown;
typedef bool timer_visitor(void *ctx, const struct timer_shown *timer);
err timer_review_each(struct session *s, struct bytes contract, void *ctx,
                      timer_visitor *on_timer) ERR_MUST_USE;

#endif
