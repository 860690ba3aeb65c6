/* What a list import checks if its event admits members. */
#ifndef APPS_ENERGY_IMPORT_MEMBER_LIST_H
#define APPS_ENERGY_IMPORT_MEMBER_LIST_H

#include "apps/common/lists/list_import.h"

/* Evaluates every row against the contract's state: marks those that would change nothing, and
 * reports those that would be rejected. DENIED, TIMEOUT. */
err member_list_compare(struct list_import *m) ERR_MUST_USE;

/* The day in one of a row's values. `blank` if there is none, or after an error. */
int32_t member_list_day(struct list_import *m, const struct import_row *row, const json_t *value,
                        int32_t blank);

/* Reports the parties that are in use outside the contract and that --same-person does not confirm,
 * and lists them in m->taken; with any, nothing may be sent. DENIED, TIMEOUT. */
err member_list_check_names(struct list_import *m) ERR_MUST_USE;

#endif
