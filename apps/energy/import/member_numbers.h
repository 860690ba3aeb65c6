/* A member list's columns `invoice prefix` and `first number` of a producer who sells.
 *
 * Empty cells change nothing. The first number is that of the year of her first document, so the
 * same list does not number later years from it. */
#ifndef APPS_ENERGY_IMPORT_MEMBER_NUMBERS_H
#define APPS_ENERGY_IMPORT_MEMBER_NUMBERS_H

#include "apps/energy/import/member_trial.h"

/* Appends events to the import, and to `changes` (member_changes.h), where `meter` is the member.
 * DENIED, TIMEOUT. */
err member_numbers_plan(struct member_trial *t, json_t *changes) ERR_MUST_USE;

#endif
