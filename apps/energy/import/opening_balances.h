/* Makes members' opening balances agree with a member list's column `opening balance`.
 *
 * A member has at most one from lists: the row of `adjustment` with the kind "opening" and the
 * reason MEMBER_LIST_REASON, or the name of the contract that it comes from. A positive amount is
 * what she owed. */
#ifndef APPS_ENERGY_IMPORT_OPENING_BALANCES_H
#define APPS_ENERGY_IMPORT_OPENING_BALANCES_H

#include "apps/energy/import/member_trial.h"

/* Appends events to the import, and to `changes` (member_changes.h). `remove_missing`: empty cells
 * cancel a recorded balance, as 0 does. `moved` (predecessor.h) replaces the column, or is NULL.
 * DENIED, TIMEOUT. */
err opening_balances_plan(struct member_trial *t, bool remove_missing, json_t *moved,
                          json_t *changes) ERR_MUST_USE;

#endif
