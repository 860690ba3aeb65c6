/* Converts the rows of a list to the arguments of events. */
#ifndef APPS_FORMATS_LIST_EVENTS_H
#define APPS_FORMATS_LIST_EVENTS_H

#include "apps/formats/list/columns.h"

enum { LIST_EVENTS_MAX = 100000 }; /* rows of one import, all of which are checked in memory */

/* Returns a new array of {"line": N, "args": {...}} for a list whose header has been found.
 * Errors go to the list's findings; with any, the result must not be submitted. */
json_t *list_events(struct list *l, const struct list_schema *schema,
                    const struct list_options *options);

#endif
