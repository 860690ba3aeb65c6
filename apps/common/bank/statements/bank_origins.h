/* Remembers the bank account of each imported entry, which contracts do not record.
 *
 * CONTRACT/entries/YYYY-MM.json in the directory maps "CONTRACT/REF" to a digest of the IBAN, for
 * all contracts of an import. Without that file, the account of a booking is unknown. */
#ifndef APPS_COMMON_BANK_STATEMENTS_BANK_ORIGINS_H
#define APPS_COMMON_BANK_STATEMENTS_BANK_ORIGINS_H

#include "apps/common/bank/statements/bank_account.h"

/* Sets `account` in the bookings that `from` has just read of this contract. */
void bank_origins_mark(struct bank_account *a, struct bank_tables *from, const char *contract);

/* Stores the account of the steps; warns if it cannot. */
void bank_origins_store(struct bank_account *a, const struct match *m);

#endif
