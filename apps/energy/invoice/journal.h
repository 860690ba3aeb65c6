/* The community's double-entry journal: one balanced entry for each document, payment and
 * adjustment. Amounts are in cents. */
#ifndef APPS_ENERGY_INVOICE_JOURNAL_H
#define APPS_ENERGY_INVOICE_JOURNAL_H

#include "apps/energy/invoice/invoice.h"
#include "apps/formats/text/spreadsheet.h"
#include "base/err.h"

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
    JOURNAL_EXCISE,
    JOURNAL_EXPENSES,  /* the bank's fees, and what else the community spends for itself */
    JOURNAL_OWN_MONEY, /* what it receives for itself, or moves to another of its accounts */
    JOURNAL_OPENING,
    JOURNAL_BAD_DEBTS,
    JOURNAL_DONATIONS,
    JOURNAL_DEPOSITS, /* owed to members when they leave */
    JOURNAL_ACCOUNTS,
};

enum journal_kind {
    ENTRY_INVOICE, /* also its credit and debit notes */
    ENTRY_SELF_BILLED,
    ENTRY_PRODUCER_INVOICE, /* moves its gross amount from the buyer to the producer */
    ENTRY_PRODUCER_SALE,    /* the same as the producer sees it; only among her own entries */
    ENTRY_RECEIPT,
    ENTRY_PAYOUT,
    ENTRY_RETURN,  /* undoes an earlier payment */
    ENTRY_EXPENSE, /* of the community itself */
    ENTRY_OPENING, /* this and the following are adjustments */
    ENTRY_WRITE_OFF,
    ENTRY_DONATION,
    ENTRY_SALE,
    ENTRY_PURCHASE,
    ENTRY_DEPOSIT,
    ENTRY_KINDS,
};

/* Whose money it is. */
enum journal_role { ROLE_MEMBER, ROLE_TAX_OFFICE, ROLE_COMMUNITY };

struct journal_payment {
    const char *party, *name, *reference;
    enum journal_role role;
    const char *undone_by; /* optional: the reference of its return */
    int32_t day;           /* on which it counts */
    int32_t days_late;     /* since the bank's date, which lay in closed books */
    int64_t cents;         /* positive: received */
    bool ordered;          /* it carries out an order of the contract, or returns such a payment */
    bool undone;           /* it was returned, or is a return */
    bool reversal;         /* it is a return */
};

/* Whether the office took a booking back, while no money moved at the bank. */
bool journal_is_correction(const struct journal_payment *p);

/* The reason of the events that a member list causes. An opening balance is found again by it, so
 * it must not change. */
#define MEMBER_LIST_REASON "member list"

struct journal_adjustment {
    const char *party, *name, *reason;
    enum journal_kind kind;
    int32_t day, due;  /* due: NO_DAY if at once */
    int64_t owed, tax; /* changes of what the party owes, and of the VAT that is due */
    int64_t rate;
    bool reverse;          /* the buyer owes the VAT */
    bool reverse_recorded; /* in its row; otherwise it follows from her VAT on that day */
    int64_t held;          /* ENTRY_DEPOSIT: her deposit afterwards */
};

/* The sum of entries that the contract has forgotten. It precedes every range that is reported. */
struct journal_carried {
    const char *party, *name;
    enum journal_role role;
    int32_t day;
    int64_t owed, tax, received;
};

struct journal {
    const struct invoice *invoices; /* drafts are skipped */
    const struct journal_payment *payments;
    const struct journal_adjustment *adjustments;
    size_t invoice_count, payment_count, adjustment_count;
    const struct journal_carried *carried;
    size_t carried_count;
};

/* Amounts are positive if the party owes more. It refers to one item of its journal, unless it
 * is carried forward. */
struct journal_entry {
    enum journal_kind kind;
    enum journal_role role;
    const char *party, *name;
    const char *reference; /* a document's number, the bank's reference, or "" */
    int32_t day, due;      /* due: NO_DAY if at once */
    int64_t owed;
    int64_t net, tax; /* their sum is `owed`; both are 0 for a payment */
    int64_t received; /* by the bank */
    const struct invoice *invoice;
    const struct journal_payment *payment;
    const struct journal_adjustment *adjustment;
};

struct journal_entries {
    struct journal_entry *list;
    size_t count;
};

struct journal_posting {
    enum journal_account account;
    const char *party, *name, *text;
    int64_t cents; /* positive: a debit */
    int64_t rate;  /* or FIGURE_UNKNOWN */
    struct journal_posting *next;
};

/* The user's chart of accounts. NULL: the account's key. */
struct journal_chart {
    const char *numbers[JOURNAL_ACCOUNTS];
};

/* "output-vat"; and its number in the chart, or else that key. */
const char *journal_account_key(enum journal_account account);
const char *journal_account_number(const struct journal_chart *chart, enum journal_account account);
const char *journal_account_name(const struct locale *locale, enum journal_account account);

/* "write_off". Adjustments have the contract's names. */
const char *journal_kind_key(enum journal_kind kind);

/* Reads NAME=NUMBER, which must outlive the chart. INVALID. */
err journal_chart_set(struct journal_chart *chart, const char *given, struct arena *a,
                      struct errtext *reterr) ERR_MUST_USE;

/* Whether it belongs in a VAT return. Balances, gifts and write-offs without VAT do not. */
bool journal_is_taxable(const struct journal_adjustment *x);

/* Ordered by date, then documents, payments and adjustments; in the arena. */
struct journal_entries journal_entries(const struct journal *j, struct arena *a);

/* An ENTRY_PRODUCER_INVOICE from the producer's side. */
struct journal_entry journal_producer_entry(const struct journal_entry *entry);

/* The text, and the bank's date if the payment counts on another day. */
const char *journal_payment_text(const struct locale *locale, const struct journal_payment *p,
                                 const struct translation *text);

/* "Invoice"; "Write-off: moved abroad". */
const char *journal_entry_text(const struct locale *locale, const struct journal_entry *entry);

/* In the locale's arena; NULL if nothing moves. A document needs its lines. */
const struct journal_posting *journal_postings(const struct journal_entry *entry,
                                               const struct locale *locale);

/* One row for each posting, in the locale's arena. */
struct sheet journal_sheet(struct journal_entries entries, const struct journal_chart *chart,
                           const struct locale *locale);

#endif
