/* Statements of one bank account, in the model of ISO 20022: camt.052, .053 and .054 (alone or in a
 * ZIP archive), MT940 and tables. Status reports (status.h) may be among them. Nothing here knows a
 * ledger.
 *
 * Glossary
 *   statement  entries, mostly between two balances; they add up, or it is a fault
 *   entry      what the bank booked at once
 *   payment    what an entry is made of: its details, or the entry itself; they add up to it
 *
 * Amounts are cents, above zero for money that came in. With a fault nothing may be used. */
#ifndef APPS_FORMATS_BANK_CAMT_H
#define APPS_FORMATS_BANK_CAMT_H

#include "apps/formats/bank/sepa.h"
#include "apps/formats/bank/status.h"
#include "base/arena.h"
#include "input/findings.h"

enum {
    CAMT_ITEMS_MAX = 200000, /* statements, entries, payments, each; their sums fit 64 bits */
    CAMT_REF_SIZE = 31,      /* leaves room in a contract's 40 characters to number payments */
    CAMT_SOURCE_SIZE = 17,
    CAMT_BANK_REF_SIZE = 72,
    CAMT_TEXT_SIZE = 284,
};

enum camt_format { CAMT_053, CAMT_052, CAMT_054, CAMT_MT940, CAMT_TABLE };

struct camt_payment {
    int64_t cents;
    int64_t instructed; /* what was ordered, without a sign; 0: not said */
    int64_t charges;    /* that the bank states outside the text, without a sign */
    char end_to_end[SEPA_ID_SIZE], mandate[SEPA_ID_SIZE];
    char batch[SEPA_ID_SIZE], message[SEPA_ID_SIZE]; /* ids of the order that it is of */
    char iban[SEPA_ID_SIZE], name[SEPA_NAME_SIZE];   /* of the other side */
    char text[CAMT_TEXT_SIZE], reason[SEPA_ID_SIZE]; /* reason: of a return, "AM04" */
    bool returned, fee;                              /* by the bank's own code */
    bool return_in_text; /* a tag in the text says so, which the payer may have written */
    bool ordered; /* the bank says that it is a batch, or that the account's holder ordered it */
    bool untyped; /* the file does not distinguish transfers from direct debits */
    uint32_t no;  /* its place in an entry of which only some payments are stored, from 1; else 0 */
    int64_t appended; /* bytes at the end of `text` that come from a table's further columns */
};

struct camt_entry {
    char ref[CAMT_REF_SIZE]; /* the bank's, without any '#'; "" if it tells no entry from another */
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
    size_t first, count;              /* entries */
    size_t pending;                   /* entries that are not booked yet; left out */
    char message[CAMT_BANK_REF_SIZE]; /* id and time of the document */
    enum camt_format format;
    bool has_balances;
    bool partial;                          /* a notification: its days may have other entries */
    const struct camt_statement *previous; /* the one that it may share a day with, or NULL */
    bool is_continued;                     /* it is the previous one of another */
    char source[CAMT_SOURCE_SIZE]; /* the format; of a table, also what decides days and amounts */
};

struct camt {
    const char *iban; /* of the account */
    struct findings *findings;
    struct columns *columns;           /* for tables; if NULL, the headings identify the columns */
    struct camt_statement *statements; /* the four arrays are owned */
    struct camt_entry *entries;
    struct camt_payment *payments;
    struct status_item *statuses;
    size_t statement_count, entry_count, payment_count, status_count;
    char other[SEPA_ID_SIZE]; /* the last other account of the file that is being read */
    struct arena names;       /* of files */
};

/* The IBAN and the findings outlive it; the findings name its files until camt_done. */
void camt_init(struct camt *c, const char *iban, struct findings *f);

/* Adds the account's statements in a file, and its reports. A file without any is a fault. */
void camt_read(struct camt *c, const char *path);

/* After the last file: puts the statements in order of time, links those that continue each other,
 * and gives the entries their references. */
void camt_finish(struct camt *c);

/* The size of the text without what further columns have added. */
static inline size_t camt_main_text_size(const struct camt_payment *p)
{
    const size_t size = strlen(p->text);
    return p->appended > 0 && (size_t)p->appended <= size ? size - (size_t)p->appended : size;
}

/* The name of its file, without folders.  */
const char *camt_file_name(const struct camt_statement *s);

/* Accepts an all-zero struct. */
void camt_done(struct camt *c);

#endif
