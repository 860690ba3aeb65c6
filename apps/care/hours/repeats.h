/* Decides the periods whose hours are recorded already, by comparing outcomes: a dry run shows what
 * the same hours come to under today's facts. */
#ifndef APPS_CARE_HOURS_REPEATS_H
#define APPS_CARE_HOURS_REPEATS_H

#include "apps/care/hours/requests.h"

/* After hours_plan_make. Gives such a period an action if its outcome differs and the options allow
 * it. Otherwise a notice names the option. */
err hours_repeats_decide(const struct hours_requests *r,
                         const struct plan_options *options) ERR_MUST_USE;

#endif
