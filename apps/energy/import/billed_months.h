/* The billed months that a member list changes. Such a change needs a reason, because an old file
 * or a stale date looks just like a correction. It changes no invoice by itself. */
#ifndef APPS_ENERGY_IMPORT_BILLED_MONTHS_H
#define APPS_ENERGY_IMPORT_BILLED_MONTHS_H

#include "apps/common/lists/list_import.h"
#include "apps/energy/import/membership.h"
#include "base/map.h"

/* The meter that a change concerns. */
struct billed_subject {
    const char *owner;
    struct place at;
    bool is_recorded; /* before this import */
    struct spans before, after;
};

/* The earliest and the latest, by their first days; `count` is 0 if there is none. */
struct billed_months {
    size_t count;
    int32_t first, last;
};

/* Finds the months that the changes (member_changes.h) reach. Without a reason, adds an error for
 * each change that reaches any. `subjects` has a billed_subject by name. DENIED, TIMEOUT. */
err billed_months_check(struct list_import *m, const json_t *changes, const struct map *subjects,
                        struct billed_months *ret) ERR_MUST_USE;

void billed_months_print(const struct billed_months *months);

#endif
