/* The bank accounts of the bookings that releases 0.4 to 0.6 have imported, which have no line.
 *
 * CONTRACT/entries/YYYY-MM.json in the directory maps "CONTRACT/REF" to the account's id, for all
 * contracts of an import. Without that file, the account of a booking is unknown. */
#ifndef APPS_COMMON_BANK_STATEMENTS_BANK_ORIGINS_H
#define APPS_COMMON_BANK_STATEMENTS_BANK_ORIGINS_H

#include "apps/common/bank/statements/bank_account.h"

/* Sets `account` in the bookings from that day on that `from` has just read of this contract. */
void bank_origins_mark(struct bank_account *a, struct bank_tables *from, const char *contract,
                       int32_t since);

#endif
