/* A table does not say at what time it begins and ends, so its first and its last day may be
 * incomplete. Two tables can then each have a different payment of one day and amount. */
#ifndef APPS_FORMATS_BANK_PARTIAL_DAYS_H
#define APPS_FORMATS_BANK_PARTIAL_DAYS_H

#include "apps/formats/bank/duplicates.h"

/* Whether `row` and `known`, which have different references, may be rows of two tables that each
 * list another part of their day. False if they share an order or a mandate. */
bool partial_days_may_separate(const struct match *m, const struct movement *row,
                               const struct movement *known);

#endif
