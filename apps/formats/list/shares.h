/* Tells percentages from fractions in a member list's column of shares. */
#ifndef APPS_FORMATS_LIST_SHARES_H
#define APPS_FORMATS_LIST_SHARES_H

#include "apps/formats/list/columns.h"

/* Completes the field's notation, so that its cells are read as percentages. Reports those that
 * may be either, such as 0.125 among numbers of up to 1 whose sum is at most 10. */
void list_shares_prepare(const struct list *l, struct list_field *f);

#endif
