/* The treasurer's figures for a range of days, from the journal's entries of all time. Nothing here
 * reads the ledger. Amounts are in cents. */
#ifndef APPS_ENERGY_BOOKS_BOOKS_H
#define APPS_ENERGY_BOOKS_BOOKS_H

#include "apps/energy/invoice/journal.h"
#include "apps/energy/invoice/sales.h"

/* Days of posting, both included. */
struct books_range {
    int32_t first; /* NO_DAY: from the beginning */
    int32_t last;
};

/* At the end of a day. */
struct books_amount {
    int64_t owed; /* negative: the party's credit */
    int64_t overdue;
};

/* A member, or the buyer of the surplus. */
struct books_party {
    const char *party, *name;
    struct journal_entries entries; /* hers, of all time */
    /* Orders that no statement has shown yet, as of today. They are not paid. */
    int64_t being_collected, being_paid;
    int32_t reminded, pay_by; /* of her last reminder, or NO_DAY */
    /* Her last direct debit that the bank has rejected before booking it. */
    const char *rejected_batch; /* NULL: there is none */
    int32_t rejected_day;
    int64_t rejected_cents;
};

struct books {
    int32_t today;
    int32_t floor;          /* earlier entries may be forgotten; NO_DAY: none is */
    int32_t closed_through; /* NO_DAY: no day is, or only some parties were read */
    bool partial;           /* the reader does not see all parties */
    struct journal_entries entries;
    struct books_party *parties; /* ordered by party */
    size_t party_count;
};

/* What a party is asked to pay today. Neither amount is being collected. */
struct books_request {
    int64_t overdue, not_due;
    int32_t pay_by; /* of a reminder of what is overdue, or NO_DAY */
};

/* The net amounts and VAT of one rate. Sales and purchases are both positive. */
struct books_vat {
    bool purchases;
    bool reverse; /* the buyer owes the VAT */
    int64_t rate, net, tax;
};

/* closing = opening + added - taken. */
struct books_flow {
    int64_t opening, added, taken, closing;
};

struct books_balance {
    const struct books_party *party;
    struct books_amount opening, closing;
    int64_t deposit; /* at the end */
};

/* What was invoiced in a producer's name. */
struct books_producer {
    const struct books_party *party;
    struct sales_total *totals;
};

struct books_report {
    struct books_range range;
    struct journal_entries entries;
    struct books_balance *balances;   /* of the parties with an amount or an entry */
    struct books_vat *vat;            /* sales first, by falling rate */
    struct books_producer *producers; /* those with a document, ordered by party */
    size_t balance_count, vat_count, producer_count;
    struct books_flow bank;             /* received and paid */
    struct books_flow vat_due;          /* charged less deductible, and paid to the tax office */
    int64_t accounts[JOURNAL_ACCOUNTS]; /* debits less credits */
};

/* The part of ordered entries that is posted in the range. */
struct journal_entries books_select(struct journal_entries all, struct books_range range);

/* A party's entries up to that day. Payments and credits cover the oldest debts first, and a debt
 * is overdue from the day after its due date. A day after `today` makes nothing more overdue. */
struct books_amount books_amount(struct journal_entries hers, int32_t day, int32_t today);

/* The party's deposit at the end of that day. */
int64_t books_deposit(struct journal_entries hers, int32_t day);

/* Like the contract's reminders, it counts orders that are under way as carried out. */
struct books_request books_request(const struct books_party *p, int32_t today);

/* The day of the party's oldest entry that is not yet paid in full, or NO_DAY. */
int32_t books_oldest_debt(struct journal_entries hers);

/* The amount of the party's last direct debit that the bank has rejected or returned, while a debt
 * of that time is unpaid; otherwise 0. */
int64_t books_failed_debit(const struct books_party *p);

/* The documents in the range need their lines. The result is in the arena. */
struct books_report books_report(const struct books *b, struct books_range range, struct arena *a);

#endif
