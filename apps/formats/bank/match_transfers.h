/* Money that moves between two bank accounts of the contract, such as the balance of a former one.
 * The ledger has one balance for all of them, so neither statement's entry is booked. */
#ifndef APPS_FORMATS_BANK_MATCH_TRANSFERS_H
#define APPS_FORMATS_BANK_MATCH_TRANSFERS_H

#include "apps/formats/bank/match_steps.h"

bool match_is_transfer(const struct match *m, const struct camt_payment *p);

/* Adds to m->transfers, or asks if the text names a party. */
void match_take_transfer(struct match *m, const struct line *l);

#endif
