/* Whose a payment is that has no id of an order (formats/bank/match.h). */
#ifndef FORMATS_BANK_MATCH_PAYER_H
#define FORMATS_BANK_MATCH_PAYER_H

#include "formats/bank/match.h"

/* Fills by_name and by_party. */
void match_payer_index(struct match *m);

/* Whether the payment has the mandate of the order's holder or, without any, her IBAN. */
bool match_payer_holds(const struct match *m, const struct camt_payment *p,
                       const struct match_order *o);

/* For whom money came in, by its text and its account. NULL: *ret_why says why it is not known. */
const char *match_payer(struct match *m, const struct camt_payment *p, const char **ret_why);

#endif
