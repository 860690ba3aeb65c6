/* Checks a visit's stated duration against its times and its break. */
#ifndef APPS_CARE_HOURS_BREAKS_H
#define APPS_CARE_HOURS_BREAKS_H

#include "apps/formats/list/list.h"

/* Whether a cell has more than nothing, a placeholder or a zero such as 0:00. */
bool hours_cell_is_set(struct bytes text);

/* Whether `minutes` exceed the time from start to end less the break that the cell states. */
bool hours_include_break(const struct list *l, const struct cell *pause, int64_t elapsed_s,
                         int64_t minutes);

#endif
