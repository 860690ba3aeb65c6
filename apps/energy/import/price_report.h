/* What `community import prices` prints. */
#ifndef APPS_ENERGY_IMPORT_PRICE_REPORT_H
#define APPS_ENERGY_IMPORT_PRICE_REPORT_H

#include "apps/energy/import/price_changes.h"

/* A line for each run of equal prices within a day, and for each pair; as text or JSON. */
void price_report_files(const struct price_files *files, bool json);

/* A line for each month and pair that changes. */
void price_report_changes(const struct price_changes *c);

#endif
