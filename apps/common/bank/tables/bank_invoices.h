/* The invoices and credit notes in a contract's tables (docs/reference/bank.md). */
#ifndef APPS_COMMON_BANK_TABLES_BANK_INVOICES_H
#define APPS_COMMON_BANK_TABLES_BANK_INVOICES_H

#include "apps/common/bank/tables/bank_tables.h"

struct bank_invoice {
    const char *number;        /* "" if the table has none */
    const char *reference;     /* what a transfer quotes instead; NULL or "": none */
    const char *payer, *payee; /* NULL stands for the contract's organiser */
    int64_t cents;             /* negative for a correction in the payer's favour */
    int32_t issued, due;
    int32_t period; /* the first day that it bills; 0 if the table has none */
    bool corrects;
};

/* One party's side of an invoice, or of another change of her account that has a due date. */
struct bank_charge {
    int64_t cents;  /* negative for a credit to the party */
    int32_t issued; /* NO_DAY: it is no invoice */
    int32_t due;
    struct bank_charge *earlier; /* by due date */
};

/* The texts are in the arena of the tables. */
struct bank_invoices {
    struct bank_invoice *list; /* owned; in the order of the tables' keys */
    size_t count;
    struct map by_party, charges;
    bool is_read;
};

/* Reads those that the profile may see: `all`, or those of the window.
 * The caller frees *ret either way. TIMEOUT. */
err bank_invoices_read(struct bank_tables *b, bool all, struct bank_invoices *ret) ERR_MUST_USE;

/* The same for the window, or for settings.only, and also indexes each party's charges. */
err bank_invoices_read_with_charges(struct bank_tables *b, struct bank_invoices *ret) ERR_MUST_USE;

/* Returns the party's charge that falls due last, or NULL. */
const struct bank_charge *bank_invoices_charges(const struct bank_invoices *invoices,
                                                const char *party);

/* Appends to `text` the numbers of the documents, issued by `day`, that an order settles. It ends
 * in "..." if not all fit. */
void bank_invoices_cite(const struct bank_invoices *invoices, const struct match_order *order,
                        int32_t day, char text[SEPA_TEXT_SIZE]);

/* Accepts an all-zero struct. */
void bank_invoices_done(struct bank_invoices *invoices);

#endif
