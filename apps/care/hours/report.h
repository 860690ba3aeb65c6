/* Prints what an import of hours has done or would do. */
#ifndef APPS_CARE_HOURS_REPORT_H
#define APPS_CARE_HOURS_REPORT_H

#include "apps/care/hours/plan.h"

/* A line for each period that is new or differs, the totals, and what waits for whom. */
void hours_report_print(const struct cases *c, const struct hours_plan *plan, bool is_preview);

/* The same as a new object, with every period. */
json_t *hours_report_json(const struct cases *c, const struct hours_plan *plan, bool is_preview);

#endif
