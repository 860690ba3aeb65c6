/* Reports what is wrong with a member's readings, by meter, after seller_read_energy. */
#ifndef APPS_ENERGY_BILLING_READING_ISSUES_H
#define APPS_ENERGY_BILLING_READING_ISSUES_H

#include "apps/energy/billing/seller.h"

/* Appends an object {party, meter, issue, days, first, last} for each meter and issue. */
void reading_issues_append(const struct seller_member *member, json_t *all);

/* Writes a line for each of those objects to standard error. */
void reading_issues_print(const json_t *all);

#endif
