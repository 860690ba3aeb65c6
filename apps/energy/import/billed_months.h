/* Names the billed months that a corrected member list may affect. A correction changes no invoice
 * by itself, and the books agree with the ledger whether or not each month is closed again. */
#ifndef APPS_ENERGY_IMPORT_BILLED_MONTHS_H
#define APPS_ENERGY_IMPORT_BILLED_MONTHS_H

#include <jansson.h>

#include "clients/core/contract_fetch.h"

/* Prints those from the earliest of member_changes_plan's changes on, if there are any. A failed
 * read only prints a warning, because the import is complete. */
void billed_months_print(const struct law *law, const json_t *changes);

#endif
