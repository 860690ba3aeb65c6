/* A member list's columns `VAT rate`, `VAT exemption` and `excise` of producing meters.
 *
 * A stated rate is applied or refused. An empty rate is the one that the member's other rows state,
 * and otherwise changes nothing. The admission applies a rate that has no day; whatever it leaves
 * is a dated value (dated_values.h). The day is in `tax since`: lists keep the `price since` of
 * their last price change, which must not move a new rate into the past. */
#ifndef APPS_ENERGY_IMPORT_MEMBER_TAXES_H
#define APPS_ENERGY_IMPORT_MEMBER_TAXES_H

#include "apps/energy/import/member_trial.h"

/* Before member_list_compare. Reports contradictory rates,
 * gives each admission the rate that it is to apply, and puts each meter's rate into the empty
 * object `rates`. DENIED, TIMEOUT. */
err member_taxes_prepare(struct list_import *m, json_t *rates) ERR_MUST_USE;

/* Appends events to the import, and to `changes` (member_changes.h). DENIED, TIMEOUT. */
err member_taxes_plan(struct member_trial *t, const json_t *rates, json_t *changes) ERR_MUST_USE;

#endif
