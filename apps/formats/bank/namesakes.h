/* Tells an entry from a booking that has the same bank reference and day. Banks that count each
 * day's entries from 1 give the same references to all their accounts.
 *
 * Amounts alone do not tell: an import may have booked only some payments of an entry, or a return
 * without its fee. So a booking is another movement only if it cannot be a part of the entry. */
#ifndef APPS_FORMATS_BANK_NAMESAKES_H
#define APPS_FORMATS_BANK_NAMESAKES_H

#include "apps/formats/bank/duplicates.h"

enum namesake {
    NAMESAKE_SAME,
    NAMESAKE_EQUAL, /* it differs only in its account or day, so the user decides */
    NAMESAKE_OTHER,
};

/* `booked` is in the ledger. `spare` has the entry's generated reference, and may be NULL. */
enum namesake namesake_compare(struct match *m, const struct camt_entry *e,
                               const struct movement *booked, const struct movement *spare);

#endif
