/* Gives the meters of a member list the names that the ledger has for them (meter_names.h), where
 * the list is imported as plain events. */
#ifndef APPS_COMMON_LISTS_LIST_METERS_H
#define APPS_COMMON_LISTS_LIST_METERS_H

#include "apps/common/lists/list_import.h"

/* Changes the argument `meter` of those of m->events that have a `number`, and removes the number.
 * Reports a number with decimals whose name may be hidden from the reader. TIMEOUT. */
err list_meters_use_recorded_names(struct list_import *m) ERR_MUST_USE;

#endif
