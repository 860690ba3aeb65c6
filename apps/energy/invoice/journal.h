/* The community's double-entry journal: one balanced entry for each document and payment. */
#ifndef APPS_ENERGY_INVOICE_JOURNAL_H
#define APPS_ENERGY_INVOICE_JOURNAL_H

#include "apps/energy/bill/sheets.h"
#include "apps/energy/invoice/invoice.h"

enum journal_account {
    JOURNAL_BANK,
    JOURNAL_MEMBERS, /* one account, as in the ledger, so that sales and purchases offset */
    JOURNAL_SALES,
    JOURNAL_FEES,
    JOURNAL_CHARGES,
    JOURNAL_PURCHASES,
    JOURNAL_OUTPUT_VAT,
    JOURNAL_INPUT_VAT,
    JOURNAL_VAT_PAID,
    JOURNAL_SELLERS_VAT, /* collected as their agent */
    JOURNAL_EXCISE,
    JOURNAL_ACCOUNTS,
};

struct journal_payment {
    const char *party, *name, *reference;
    int32_t day;
    int64_t cents; /* positive: received from the member */
    bool is_vat;   /* with the tax office */
};

struct journal {
    const struct invoice *invoices; /* drafts are skipped */
    const struct journal_payment *payments;
    size_t invoice_count, payment_count;
    const char *numbers[JOURNAL_ACCOUNTS]; /* in the user's chart of accounts; NULL: the key */
};

/* "output-vat". */
const char *journal_account_key(enum journal_account account);

/* Ordered by date and document, in the locale's arena. */
struct sheet journal_sheet(const struct journal *j, const struct locale *locale);

#endif
