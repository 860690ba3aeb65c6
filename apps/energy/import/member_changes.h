/* Makes a community's contract agree with its member list, and describes each change.
 *
 * A list with a column of last days states all days of its meters. Any other list only admits. */
#ifndef APPS_ENERGY_IMPORT_MEMBER_CHANGES_H
#define APPS_ENERGY_IMPORT_MEMBER_CHANGES_H

#include "apps/common/lists/list_import.h"

/* Whether the contract has the tables and events of the community or solar template. */
bool member_changes_supported(const struct law *law);

/* Whether the version in force also has consumers' own prices and opening balances. */
bool member_changes_take_amounts(const struct law *law);

/* Whether the newest version also has keys, meters' taxes, prices by time and sellers' numbers. */
bool member_changes_take_terms(const struct law *law);

/* Instead of member_list_compare: also appends events to the import, and to `changes` objects
 * {meter, number, field, old, new, since}. For the field `opening_balance`, `meter` is the member,
 * and `old_since` the old day. `remove_missing` cancels the meters, spans and opening balances that
 * the list lacks, of the members whom it has. `withdrawn_keys` has the first days of keys to take
 * back. INVALID: the contract has no keys. DENIED, TIMEOUT. */
err member_changes_plan(struct list_import *m, bool remove_missing,
                        const struct option_values *withdrawn_keys, json_t *changes) ERR_MUST_USE;

void member_changes_print(const json_t *changes);

#endif
