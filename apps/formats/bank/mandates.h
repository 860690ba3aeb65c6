/* A generated reference does not contain the entry's mandate, which may be all that tells two
 * direct debits, or two returns, of one day and amount apart. */
#ifndef APPS_FORMATS_BANK_MANDATES_H
#define APPS_FORMATS_BANK_MANDATES_H

#include "apps/formats/bank/duplicates.h"

/* Whether the entry has the mandate of the movement's entry or, without that, of its party. */
bool mandates_agree(const struct match *m, const struct camt_entry *e, const struct movement *v);

/* Whether both entries state a mandate, and not the same. Either may be NULL. */
bool mandates_differ(const struct match *m, const struct camt_entry *a, const struct camt_entry *b);

/* Whether the entry's mandate is that of an order of its amount, or of the opposite one. */
bool mandates_name_order(const struct match *m, const struct camt_entry *e);

#endif
