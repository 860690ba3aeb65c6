/* Whether a statement proves that a payment returns an order.
 *
 * A return makes the whole order due again. Any payer can quote an order in her end-to-end id or
 * remittance text, so the proof must be the amount, or fields that only the bank writes. */
#ifndef APPS_FORMATS_BANK_RETURNS_H
#define APPS_FORMATS_BANK_RETURNS_H

#include "apps/formats/bank/camt.h"

/* Many statements add the charges to a returned direct debit without stating them. They are a few
 * euros; a larger excess may be further returns in the same entry. */
enum { RETURN_UNSTATED_CHARGES_CENTS_MAX = 1500 };

/* Whether the bank or the remittance text calls the payment a return. */
bool return_is_claimed(const struct camt_payment *payment);

enum { RETURN_CODE_LENGTH = 4 };

/* Whether the text has the form of an ISO 20022 reason. */
bool return_code_is_valid(const char *code);

/* The reason that is a word of the text, above all one that stops further orders; or NULL. */
const char *return_code_in(struct bytes text);

/* The ISO 20022 reason, such as "MD07", from its field or else from the text; NULL if the payment
 * has none. It does not show that the payment is a return. */
const char *return_code_of(const struct camt_payment *payment);

/* Of two codes for one order, either of which may be NULL: the first, unless only the second would
 * stop further orders. */
const char *return_code_prefer(const char *first, const char *second);

/* What a code means, in English; NULL if that is not known. */
const char *return_code_meaning(const char *code);

/* The order and the payment must have opposite signs. */
bool return_is_proven(const struct camt_payment *payment, int64_t order_cents);

#endif
