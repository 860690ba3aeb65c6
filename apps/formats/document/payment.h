/* Payment instructions in a document, in euros, from the bank details of its two contacts. */
#ifndef APPS_FORMATS_DOCUMENT_PAYMENT_H
#define APPS_FORMATS_DOCUMENT_PAYMENT_H

#include "apps/formats/document/document.h"

/* Archives store these numbers. docs/reference/dues.md explains them. */
enum payment_method {
    PAYMENT_UNKNOWN,
    PAYMENT_DEBIT,
    PAYMENT_TRANSFER,
    PAYMENT_PAYOUT,
    PAYMENT_CARRIED,
    PAYMENT_METHODS,
};

enum payment_reason {
    PAYMENT_USUAL,
    PAYMENT_RETURNED,
    PAYMENT_LAPSED,
    PAYMENT_DISPUTED,
    PAYMENT_WAITING,
    PAYMENT_PAUSED,
    PAYMENT_MINIMUM,
    PAYMENT_NO_ACCOUNT,
    PAYMENT_WITHHELD,
    PAYMENT_OVERPAID,
    PAYMENT_KEPT,
    PAYMENT_REASONS,
};

struct payment {
    int64_t cents; /* negative: the recipient gets it */
    int32_t day;   /* of a debit or payout, or the last one for a transfer; or NO_DAY */
    int32_t due;   /* of its newest part, or NO_DAY; it is not printed */
    enum payment_method method; /* unknown: a debt goes by the recipient's mandate */
    enum payment_reason reason;
    bool ordered, overdue;
    bool debited_if_unpaid;  /* a transfer in place of a direct debit that would come too late */
    const char *return_code; /* with PAYMENT_RETURNED, the bank's reason; may be NULL */
    const char *reference;   /* free text, or an ISO 11649 creditor reference (RF...) */
};

/* Whether the recipient has a mandate and an IBAN, and the sender a creditor identifier. */
bool payment_has_mandate(const struct document *d);

bool payment_any(const struct payment *payments, size_t count, enum payment_method method);

/* "We will collect ... on ...", in the document's language. */
const char *payment_sentence(const struct document *d, const struct payment *p);

/* The bank's reason for a return, in a sentence; "" unless the recipient can act on it. */
const char *payment_return_reason(const struct document *d, const struct payment *payments,
                                  size_t count);

/* Adds a panel for each run of payments with one method. That of a debit is a SEPA
 * pre-notification, with mandate and creditor identifier. That of a transfer has an EPC QR code
 * for its first payment, if the sender's IBAN is valid. */
void payment_put(struct document *d, const struct payment *payments, size_t count);

#endif
