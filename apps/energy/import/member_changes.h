/* Makes a community's contract agree with its member list, and describes each change.
 *
 * A list with a column of last days states all days of its meters. Any other list only admits. */
#ifndef APPS_ENERGY_IMPORT_MEMBER_CHANGES_H
#define APPS_ENERGY_IMPORT_MEMBER_CHANGES_H

#include "apps/common/lists/list_import.h"
#include "apps/energy/import/billed_months.h"
#include "apps/energy/import/meter_aliases.h"

struct member_request {
    /* Cancels the meters, spans and opening balances that the list lacks, of the members whom it
     * has. */
    bool remove_missing;
    struct option_values withdrawn_keys; /* the first days of keys to take back */
    json_t *moved_balances;              /* see predecessor.h; may be NULL */
    struct meter_aliases *aliases;       /* the recorded ones; gets those of new meters */
    struct billed_months *billed;        /* gets those that the changes reach */
};

/* Instead of member_list_compare: also appends events to the import, and to `changes` objects
 * {meter, number, field, old, new, since}. For the field `opening_balance`, `meter` is the member,
 * and `old_since` the old day. INVALID: the contract has no keys. DENIED, TIMEOUT. */
err member_changes_plan(struct list_import *m, const struct member_request *request,
                        json_t *changes) ERR_MUST_USE;

void member_changes_print(const json_t *changes);

#endif
