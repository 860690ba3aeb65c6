/* Entries from before the retention floor (apps/formats/bank/match.h).
 *
 * No contract books them, and their bookings may have been deleted, so the ledger cannot tell
 * whether they were booked. They are not matched, because they would be taken for later orders of
 * the same amount. Only an entry that an earlier import has kept is known to be unbooked. */
#ifndef APPS_FORMATS_BANK_MATCH_FLOOR_H
#define APPS_FORMATS_BANK_MATCH_FLOOR_H

#include "apps/formats/bank/match_steps.h"

/* Takes a payment from before the floor. Returns false if it is booked apart from a kept rest, such
 * as the fee of a return, and must be matched to find that. */
bool match_floor_take(struct match *m, const struct line *l);

/* Whether later imports may remember an unbooked payment. An old statement must not bring the
 * names and accounts of erased people back. */
bool match_floor_may_keep(const struct match *m, const struct movement *v,
                          const struct camt_payment *p);

#endif
