/* Reports what is wrong with a member's readings, by meter, after seller_read_energy. */
#ifndef APPS_ENERGY_BILLING_READING_ISSUES_H
#define APPS_ENERGY_BILLING_READING_ISSUES_H

#include "apps/energy/billing/seller.h"

/* Appends {party, meter, issue, days, first, last, ranges, excused} for each meter and issue. */
void reading_issues_append(const struct seller_member *member, json_t *all);

/* Reports a line for each of those objects; for an excused meter, as a note. */
void reading_issues_print(const json_t *all, void (*report)(const char *fmt, ...));

#endif
