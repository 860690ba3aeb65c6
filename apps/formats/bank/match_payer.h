/* Whose a payment is that has no id of an order (apps/formats/bank/match.h). */
#ifndef APPS_FORMATS_BANK_MATCH_PAYER_H
#define APPS_FORMATS_BANK_MATCH_PAYER_H

#include "apps/formats/bank/match.h"

struct payer {
    const char *who;        /* NULL: not known */
    const char *why;        /* it is not known */
    const char *choices[2]; /* if it fits several contracts */
};

/* Fill and free the private part of each contract. */
void match_payer_index(struct match *m);
void match_payer_done(struct match *m);

/* Whether the payment has the mandate of the order's holder or, without any, the holder's IBAN. */
bool match_payer_holds(const struct match *m, const struct camt_payment *p,
                       const struct match_order *o);

bool match_payer_lists_holder(const struct match *m, const struct match_order *o);

/* For whom money came in, by its text and its account. */
struct payer match_payer(struct match *m, const struct camt_payment *p);

/* The same for a payment that is about to be booked. It also considers which bills are unpaid, so
 * the result changes over time and cannot identify an entry. */
struct payer match_payer_now(struct match *m, const struct camt_payment *p);

/* Whether the payment's text has a digit outside the names and numbers that the contracts know. */
bool match_payer_has_unknown_number(const struct match *m, const struct camt_payment *p);

#endif
