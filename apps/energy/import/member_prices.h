/* What a member list changes in producers' prices and VAT rates. */
#ifndef APPS_ENERGY_IMPORT_MEMBER_PRICES_H
#define APPS_ENERGY_IMPORT_MEMBER_PRICES_H

#include "apps/common/lists/list_import.h"

/* Appends to `changes` (member_changes.h), and derives the corrections of the column `price since`.
 * After member_list_compare. DENIED, TIMEOUT. */
err member_prices_plan(struct list_import *m, json_t *changes) ERR_MUST_USE;

#endif
