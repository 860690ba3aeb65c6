/* A file changes only the days that it names. The contract takes a claim or a timesheet whole, so
 * a period is completed here with its recorded days that the file does not name. */
#ifndef APPS_CARE_HOURS_KEPT_DAYS_H
#define APPS_CARE_HOURS_KEPT_DAYS_H

#include "apps/care/hours/plan.h"

/* Notes on the agreement's claims, corrections and timesheets that the file names this day.
 * `ret_is_recorded`: whether one of them has it. */
err kept_days_mark(struct cases *c, const struct care_day *d, bool *ret_is_recorded) ERR_MUST_USE;

/* Once all days of the file are marked. False if a claim cannot have so many days. */
bool kept_days_add(struct arena *a, struct period *p, const struct case_days *recorded);

/* For a correction, which would otherwise pay the minutes that a decision has refused. */
void kept_days_keep_refusals(struct arena *a, struct period *p);

/* The first kept day whose kind of care is unknown, or NULL. */
const struct care_day *kept_days_find_unknown_care(const struct period *p);

/* The minutes of the period's kept days. */
int64_t kept_days_minutes(const struct period *p);

#endif
