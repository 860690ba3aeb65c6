/* Statements of one bank account: ISO 20022 camt.053, versions .02 and later, alone or in a ZIP
 * archive. Nothing here knows a ledger.
 *
 * Glossary
 *   statement  an opening balance, entries, a closing balance; they add up, or it is a fault
 *   entry      what the bank booked at once
 *   payment    what an entry is made of: its details, or the entry itself; they add up to it
 *
 * Amounts are cents, above zero for money that came in. With a fault nothing may be used. */
#ifndef FORMATS_BANK_CAMT_H
#define FORMATS_BANK_CAMT_H

#include "base/arena.h"
#include "formats/bank/sepa.h"
#include "formats/meter/findings.h"

enum {
    CAMT_ITEMS_MAX = 200000, /* statements, entries, payments, each; their sums fit 64 bits */
    CAMT_REF_SIZE = 31,      /* leaves room in a contract's 40 characters to number payments */
    CAMT_BANK_REF_SIZE = 72,
    CAMT_TEXT_SIZE = 284,
};

struct camt_payment {
    int64_t cents;
    int64_t instructed; /* what was ordered, without a sign; 0: not said */
    char end_to_end[SEPA_ID_SIZE], mandate[SEPA_ID_SIZE];
    char batch[SEPA_ID_SIZE], message[SEPA_ID_SIZE]; /* ids of the order that it is of */
    char iban[SEPA_ID_SIZE], name[SEPA_NAME_SIZE];   /* of the other side */
    char text[CAMT_TEXT_SIZE], reason[SEPA_ID_SIZE]; /* reason: of a return, "AM04" */
    bool returned, fee;
    bool ordered; /* the bank says that it is a batch, or that the account's holder ordered it */
};

struct camt_entry {
    /* Both are the same in every statement that has the entry, and neither has a '#'. */
    char ref[CAMT_REF_SIZE];   /* the bank's; the spare one if that tells no entry from another */
    char spare[CAMT_REF_SIZE]; /* day, amount, check digits of the other side, count */
    int32_t day;
    int64_t cents;
    size_t first, count; /* payments; at least one */
    char bank_ref[CAMT_BANK_REF_SIZE];
};

struct camt_statement {
    struct place at;
    char id[CAMT_BANK_REF_SIZE];
    int64_t opening, closing;
    int32_t opening_day, closing_day;
    size_t first, count; /* entries */
    size_t pending;      /* entries that are not booked yet; left out */
};

struct camt {
    const char *iban; /* of the account */
    struct findings *findings;
    struct camt_statement *statements; /* the three arrays are owned */
    struct camt_entry *entries;
    struct camt_payment *payments;
    size_t statement_count, entry_count, payment_count;
    char other[SEPA_ID_SIZE]; /* the last other account of the file that is being read */
    struct arena names;       /* of files */
};

/* The IBAN and the findings outlive it; the findings name its files until camt_done. */
void camt_init(struct camt *c, const char *iban, struct findings *f);

/* Adds the account's statements in a file. A file without any is a fault. */
void camt_read(struct camt *c, const char *path);

/* After the last file: puts statements in order of time, and remarks where one is missing. */
void camt_finish(struct camt *c);

/* Accepts an all-zero struct. */
void camt_done(struct camt *c);

#endif
