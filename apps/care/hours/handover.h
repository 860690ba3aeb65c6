/* What an import leaves to the second officer: the command that confirms its paper claims, and the
 * claims that wait beside them. */
#ifndef APPS_CARE_HOURS_HANDOVER_H
#define APPS_CARE_HOURS_HANDOVER_H

#include "apps/care/hours/plan.h"

/* `waiting` is the number of periods that await a second officer's confirmation. */
void hours_handover_print(const struct cases *c, const struct hours_plan *plan, size_t waiting,
                          bool is_preview);

#endif
