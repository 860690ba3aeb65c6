/* Orders to a bank, ISO 20022: SEPA Core direct debits (pain.008) and credit transfers (pain.001).
 * One file is one batch, and the same batch gives the same bytes. */
#ifndef APPS_FORMATS_BANK_PAIN_H
#define APPS_FORMATS_BANK_PAIN_H

#include "apps/formats/bank/sepa.h"
#include "base/buf.h"

enum pain_edition {
    PAIN_2019, /* pain.008.001.08, pain.001.001.09 */
    PAIN_2009, /* pain.008.001.02, pain.001.001.03 */
};

/* What has changed since the debtor's bank last saw the mandate. All zero: nothing. */
struct pain_amendment {
    bool new_account;          /* the debtor's IBAN */
    const char *creditor;      /* the original identifier; NULL: unchanged */
    const char *creditor_name; /* the original name; NULL: unchanged */
};

struct pain_payment {
    const char *id; /* end to end: the statement gives it back */
    int64_t cents;  /* 1 to SEPA_CENTS_MAX */
    const struct sepa_holder *holder;
    const char *text;                /* UTF-8, for her statement */
    struct pain_amendment amendment; /* of a direct debit */
};

struct pain_batch {
    enum pain_edition edition;
    bool collects; /* direct debits: each holder has a mandate, the own one a creditor id */
    const char *id;
    int64_t made_s;
    int32_t due;
    const struct sepa_holder *own;
    const struct pain_payment *payments;
    size_t count; /* at least 1 */
};

/* "pain.008.001.08" */
const char *pain_name(enum pain_edition edition, bool collects);

/* Whether a transfer leaves the European Economic Area, so that the payer's address is due. */
bool pain_needs_payer_address(const struct pain_batch *b);

/* Appends the file. */
void pain_write(const struct pain_batch *b, struct buf *out);

#endif
