/* Reconciliation: assigns the recorded lines of statements (lines.h) to parties and orders. It
 * reads and writes nothing; the caller carries out the steps, in their order.
 *
 * A line waits until its shares add up to it. A share is a booking, or money that is set aside.
 * Its reference begins with the name of an *item*, which is what a person decides on:
 *
 *   NAME             a line
 *   NAME#3           the third payment of an itemized line, or the third order of a batch
 *   NAME#f, NAME#3f  what is left of either, such as the fee in a return
 *
 * Further references of an item end in r1, r2 and so on, and those of undos in u1, u2. Two
 * decisions on one item therefore take the same reference, and the contract accepts only one.
 *
 * If several contracts share the bank account, every `who` outside a struct match_contract is
 * CONTRACT/WHO. */
#ifndef APPS_FORMATS_BANK_MATCH_H
#define APPS_FORMATS_BANK_MATCH_H

#include "apps/formats/bank/lines.h"
#include "apps/formats/bank/orders.h"

enum {
    MATCH_CONTRACTS_MAX = 16,
    MATCH_LIKELY_MAX = 5,
    MATCH_SHARES_MAX = 20, /* of one split, which is one request */
};

enum share_kind {
    SHARE_BOOKED,
    SHARE_UNRELATED,
    SHARE_REJECTED,  /* the credit or the take-back of a rejected order, which cancel out */
    SHARE_ENTERED,   /* somebody has booked it without the line */
    SHARE_UNDECIDED, /* it waits for a person, and keys no longer apply */
    SHARE_ELSEWHERE, /* only in the table: it stands for a booking of another contract */
};

/* A row of the table bank_aside. */
struct match_aside {
    const char *ref;
    enum share_kind kind;
    int64_t cents;
    int32_t day;
    const char *booked_as; /* ENTERED: the name of those bookings; REJECTED: the order's id */
    const char *booked_in; /* ELSEWHERE: the contract */
};

struct match_item {
    struct bank_line *line;
    const char *name;
    const struct camt_payment *payment; /* all empty if no details are known */
    int64_t cents;
    uint32_t part; /* 0: of the whole line */
    bool is_rest;
    bool is_assigned;
    bool is_undecided; /* a person has undone it */
    bool is_decided;   /* by a word of this import */
    bool is_fee;       /* private: it is the rest of a return */

    /* While it waits. */
    const char *why;
    const char *suggestion;               /* for --assign, or NULL */
    const char *likely[MATCH_LIKELY_MAX]; /* see match_likely.h; the unused ones are NULL */
    const char **named; /* all parties and bills whose it may be, without a contract */
    size_t named_count;
};

enum match_action { MATCH_BOOK, MATCH_RETURN, MATCH_UNDO, MATCH_SET_ASIDE, MATCH_UNDO_ASIDE };

struct match_step {
    enum match_action action;
    struct match_booking booking; /* an aside has no `who` */
    struct match_item *item;
    const struct match_order *order;       /* that it carries out, takes back or opens again */
    const struct match_order *former;      /* withdrawn or booked, and executed all the same */
    const struct match_order *replacement; /* of a `former` transfer: her open one, or NULL */
    const char *return_of;                 /* UNDO of a return: the booking that stands again */
    bool is_rebooked;                      /* UNDO: the same party gets the money again */
    enum share_kind kind;                  /* of an aside */
    const char *booked_as;                 /* likewise */
    bool with_next;                        /* both steps or none */
    const char *refusal;                   /* set by the caller */
};

struct match_share {
    const char *who;
    int64_t cents; /* above zero */
};

/* What a person has decided about an item. With none of `to`, `shares` and `undo`, it is
 * skipped. */
struct match_word {
    const char *ref;
    const char *to; /* a party, an order, a batch, or a booking that has no line */
    struct match_share *shares;
    size_t share_count;
    bool undo;
    bool names_booking; /* `to` does */
    bool is_used;       /* set by match_run */
};

/* An invoice, a bill or another demand for payment. */
struct match_document {
    const char *number, *who;
    const char *holder; /* of an unpaid bill: the party that owes it; else NULL */
    int64_t cents;
    bool needs_amount;  /* anybody's text may resemble the number */
    bool needs_account; /* a credit note between two parties, either of whom may quote it */
};

struct match_funder {
    const char *party;
    const char *advance; /* the `who` of its payments */
};

/* What identifies the payers of one contract. */
struct match_contract {
    const char *name;
    const struct sepa_holder *holders;
    const char *const *known; /* those for whom money may come in */
    const struct match_document *documents;
    const char *const *offices;         /* their payments may be funding */
    const struct match_funder *funders; /* likewise */
    size_t holder_count, known_count, document_count, office_count, funder_count;
    bool matches_advances;      /* money from a funder's account needs no decision */
    const struct map *recorded; /* all whom its tables name; NULL: not known */
    bool holders_pay;           /* `who` is a party, so an IBAN tells it; not so of a bill */

    /* Private. */
    struct map by_name, by_party, by_number, bill_by_iban;
};

struct match {
    /* Set by the caller; all outlive it. Lines and orders change as the steps will change them. */
    struct line_account *const *accounts;
    size_t account_count;
    struct line_list struck_earlier; /* their names stay in use */
    int32_t lines_since;             /* all lines and asides from this day on are given */
    const struct match_aside *asides;
    const struct match_aside *skips; /* that releases up to 0.6 have noted; see match_convert.h */
    const char *const *used_names;   /* of earlier lines and bookings, as far as a new one needs */
    size_t aside_count, skip_count, used_name_count;
    struct match_order *orders;
    const struct match_booking *bookings;
    const struct match_booking *elsewhere; /* of the signer's other contracts; who: CONTRACT/WHO */
    struct match_contract *contracts;      /* at least one */
    struct match_contract outside; /* only documents, of the other contracts; who: CONTRACT */
    struct match_word *words;
    size_t order_count, booking_count, elsewhere_count, contract_count, word_count;
    const char *const *own_ibans; /* the contract's other accounts, which are nobody else's */
    size_t own_iban_count;
    const char *fees; /* who pays the bank's fees; if NULL, they wait */
    bool skips_fees;  /* they are not the contract's money */

    /* Results. */
    const char *failure;      /* why a word or a strike is impossible; nothing may then be stored */
    struct match_step *steps; /* owned */
    size_t step_count;
    size_t strike_count;     /* the first steps, which must precede the recording */
    size_t conversion_count; /* the next ones, each of which is atomic with recording its line */
    struct match_item **waiting; /* owned; by day */
    size_t waiting_count;
    struct line_list lineless; /* owned: the bookings from `lines_since` on that have no line */

    /* Private. */
    struct arena arena;
    struct map by_id, by_batch, by_who, by_holder; /* orders */
    struct map by_account;                         /* holders, by IBAN and mandate */
    struct map by_ref, by_payer;                   /* bookings */
    struct map by_name, used, ref_counts, by_shared_account, unlinked, credits, cancelled, credited;
    struct batch *batches, **batch_of; /* by due day; for each order */
    size_t batch_count;
    struct match_item **items; /* owned */
    size_t item_count;
    bool knows_accounts;
};

/* Names the new lines, and finds the steps. */
void match_run(struct match *m);

/* The index of the contract of a `who`, and the name that this contract has for it. */
size_t match_contract_of(const struct match *m, const char *who);
const char *match_bare(const struct match *m, const char *who);

/* The name of the line in a reference. */
static inline struct bytes match_line_name(const char *ref)
{
    return bytes_of(ref, strcspn(ref, "#"));
}

/* Accepts a struct on which match_run was not called. */
void match_done(struct match *m);

#endif
