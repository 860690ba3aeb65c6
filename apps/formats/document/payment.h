/* Payment instructions in a document, in euros, from the bank details of its two contacts. */
#ifndef APPS_FORMATS_DOCUMENT_PAYMENT_H
#define APPS_FORMATS_DOCUMENT_PAYMENT_H

#include "apps/formats/document/document.h"

struct payment {
    int64_t cents;         /* above zero */
    int32_t due;           /* or NO_DAY */
    const char *reference; /* free text, or an ISO 11649 creditor reference (RF...) */
};

/* Whether the recipient has a mandate and an IBAN, and the sender a creditor identifier. */
bool payment_has_mandate(const struct document *d);

/* Adds a SEPA pre-notification: amount, collection date, mandate and creditor identifier. */
void payment_put_debit(struct document *d, const struct payment *p);

/* Asks for a credit transfer, with an EPC QR code if the sender's IBAN is valid. */
void payment_put_transfer(struct document *d, const struct payment *p);

/* Announces a credit transfer to the recipient. */
void payment_put_payout(struct document *d, const struct payment *p);

#endif
