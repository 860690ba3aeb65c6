/* Makes the allocation keys agree with a member list's columns `share`, `rank`, `rounds` and
 * `key since`.
 *
 * The contract's keys are whole, but a row speaks only for its meter: its cells apply from its day,
 * also in later keys. So each listed day gets the key that is in force on it, with those rows put
 * in, and without the meters that have left. If the contract would refuse that key, it has only the
 * meters that take part on its day, and another key begins when one of the others does. */
#ifndef APPS_ENERGY_IMPORT_MEMBER_KEYS_H
#define APPS_ENERGY_IMPORT_MEMBER_KEYS_H

#include "apps/energy/import/member_trial.h"

/* First takes back the keys that begin on the `withdrawn` days. Appends events to the import, and
 * to `changes` (member_changes.h); for the fields `key` and `rounds`, `meter` is the contract. Also
 * reports who gets nothing under a changed or current key. DENIED, TIMEOUT. */
err member_keys_plan(struct member_trial *t, const struct option_values *withdrawn,
                     json_t *changes) ERR_MUST_USE;

#endif
