/* Compares the days of a period with those of a claim, a correction or a timesheet. */
#ifndef APPS_CARE_HOURS_DIFFERENCES_H
#define APPS_CARE_HOURS_DIFFERENCES_H

#include "apps/care/hours/plan.h"

/* A later change of the agreed rate changes only the outcome. */
bool care_day_is_recorded(const struct care_day *d, const struct case_day *recorded);

/* Only a timesheet's kinds of care are compared, since a correction records one for each day. */
bool care_day_is_on_sheet(const struct care_day *d, const struct case_day *handed);

typedef bool same_day_fn(const struct care_day *d, const struct case_day *recorded);

/* Whether the file removes a recorded day, or the period has other hours on one. */
bool period_changes_days(const struct period *p, const struct case_days *recorded,
                         same_day_fn *is_same);

bool period_adds_days(const struct period *p, const struct case_days *recorded);

/* With its kept days. A day that the file states for another budget's claim stays in this one. */
bool period_is_same(const struct period *p, const struct case_days *recorded);

/* Once the actions are settled. Notes where the days that are sent differ from a timesheet, or are
 * also claimed under another agreement. */
err hours_plan_compare(struct cases *c, struct hours_plan *plan, struct findings *f) ERR_MUST_USE;

#endif
