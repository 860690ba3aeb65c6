/* Whose a payment is that has no id of an order (apps/formats/bank/match.h). */
#ifndef APPS_FORMATS_BANK_MATCH_PAYER_H
#define APPS_FORMATS_BANK_MATCH_PAYER_H

#include "apps/formats/bank/match_documents.h"

struct payer {
    const char *who;        /* NULL: not known */
    const char *why;        /* it is not known */
    const char *suggested;  /* by a shortened number, or NULL */
    const char *choices[2]; /* if it fits several contracts */
    bool is_by_amount;      /* it is the only unpaid bill of her account */
};

/* Fill and free the private part of each contract. */
void match_payer_index(struct match *m);
void match_payer_done(struct match *m);

/* For whom money came in, by its text, its account and the unpaid bills. */
struct payer match_payer(struct match *m, const struct camt_payment *p);

/* Whom its text alone names. */
struct payer match_payer_by_text(struct match *m, const struct camt_payment *p);

/* All whom its text names, even if they disagree with each other. */
void match_payer_each_named(const struct match *m, const struct camt_payment *p,
                            const struct name_visitor *each);

/* Whether the payment's text has a digit outside the names and numbers that the contracts know. */
bool match_payer_has_unknown_number(const struct match *m, const struct camt_payment *p);

#endif
