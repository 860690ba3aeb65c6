/* Reconciliation: what the entries of statements are, given what was ordered and what is booked
 * already. It reads and writes nothing; the caller carries out the steps, in their order.
 *
 * An entry is booked under its reference, its payments under REF#1, REF#2, the fee in a return
 * under REF#f, a correction under REF#u1 (undone) and REF#r1 (booked again), a share of a split
 * under REF#s1 (undone: REF#v1). So the same entry gives the same references whenever it is read,
 * and what is there makes no step. A payment that is undone and not booked again counts as skipped.
 *
 * If several contracts share the bank account, every `who` outside a struct match_contract is
 * CONTRACT/WHO. A booking that repeats another contract's is undone under REF#d.
 *
 * What is in doubt makes no step either: it is left, with the remedy. The caller can keep it, and
 * add it to a later import (kept.h). Kept entries come after those of the files, and count in none
 * of the totals. */
#ifndef APPS_FORMATS_BANK_MATCH_H
#define APPS_FORMATS_BANK_MATCH_H

#include "apps/formats/bank/camt.h"
#include "base/map.h"

enum { MATCH_CONTRACTS_MAX = 16 }; /* one hex digit */

enum match_state { MATCH_OPEN, MATCH_BOOKED, MATCH_WITHDRAWN };

/* What status reports have said of an order, by the bank's clock: Unix times in milliseconds, or 0
 * for never. status_verdict.h compares them. */
struct match_reports {
    int64_t file_accepted, line_accepted; /* the latest */
    int64_t file_rejected, line_rejected; /* the latest */
    int64_t duplicate;                    /* the earliest */
    bool revived;                         /* it is withdrawn, but the bank may execute it */
};

/* One payment of a batch. Those of a batch stand together. */
struct match_order {
    const char *batch, *id; /* id: end to end */
    const char *who;
    const char *holder; /* the party whose bank account it is */
    uint32_t no;        /* in its batch, from 1 */
    int64_t cents;      /* above zero: a direct debit */
    int32_t due;
    enum match_state state;
    const char *ref;         /* BOOKED: of the booking */
    const char *part;        /* the contract's name for its part of the batch; NULL: as `batch` */
    const char *return_code; /* the bank's reason for a return, such as "MD07", or NULL */
    const char *rejection;   /* the bank's rejection code, or NULL if not rejected */
    struct match_reports reports;
};

/* Whether the bank has executed it or still may, as far as its state shows. */
static inline bool match_order_stands(const struct match_order *o)
{
    return o->state != MATCH_WITHDRAWN || o->reports.revived;
}

/* The bank account of a booking, compared with that of the statements. */
enum match_account { MATCH_UNKNOWN_ACCOUNT, MATCH_THIS_ACCOUNT, MATCH_OTHER_ACCOUNT };

struct match_booking {
    const char *ref, *who;
    int64_t cents;
    int32_t day;
    bool undone;             /* it was returned, or is a return */
    const char *return_code; /* if the contract records it; else NULL */
    enum match_account account;
    bool is_final; /* its contract is paused, so the entry cannot be moved from there */
};

struct movement;

struct match_step {
    struct match_booking booking;
    const char *batch;                     /* the order that it carries out; NULL: none */
    const char *part;                      /* with `batch`: the name that the contract has for it */
    const char *of;                        /* the booking that it undoes; NULL: none */
    const struct match_order *withdrawn;   /* the bank has executed it all the same; or NULL */
    const struct match_order *repeats;     /* a booked one that it has executed again; or NULL */
    const struct match_order *replacement; /* of a `withdrawn` transfer: her open one, or NULL */
    const char *assigned_as;               /* the reference in the user's assignment, or NULL */
    const struct match_order *like_order;  /* her open one of this amount, or NULL */
    bool with_next;                        /* both steps or none */
    bool surplus;                          /* `of` repeats the booking of another contract */
    bool removal;                          /* the user takes `of` out of the books */
    bool kept;                             /* its entry is on none of the files */
    const struct camt_payment *payment;
    const struct movement *movement;
};

static inline bool match_step_is_withdrawn_transfer(const struct match_step *s)
{
    return s->withdrawn != NULL && s->booking.cents < 0;
}

/* Whether the bank has taken a payment back, and the step is no correction. */
static inline bool match_step_is_return(const struct match_step *s)
{
    return s->of != NULL && !s->with_next && !s->surplus && !s->removal;
}

enum { MATCH_LIKELY_MAX = 5 };

struct match_left {
    struct match_booking booking; /* who: NULL */
    const struct camt_payment *payment;
    const struct movement *movement;
    bool kept;            /* its entry is on none of the files */
    bool is_settled;      /* only a change of it was refused, so nothing remains to book */
    const char *why;      /* and the remedy */
    const char *cause;    /* `why` without the general remedy, or NULL if it has a specific one */
    const char *debit_of; /* the direct debit order that it may carry out, or NULL */
    const char *duplicate_of; /* the reference that it may repeat, or NULL */
    const char *return_of;    /* the order or batch that it may return, or NULL */
    const char *waits_for;    /* the rejected order whose other entry will cancel it, or NULL */
    const char *withdrawn;    /* the withdrawn transfer that it may carry out, or NULL */
    const char *booked_in;    /* a contract outside this import that has it, or NULL */
    const char *choices[2];   /* two that it fits, or NULL */
    const char *likely[MATCH_LIKELY_MAX]; /* see match_likely.h; the unused ones are NULL */
};

/* A payment of other statements that two contracts have booked. */
struct match_double {
    struct match_booking booking;
    const char *other; /* CONTRACT/WHO */
};

/* Money that moves between two accounts of the contract, which changes nobody's balance. */
struct match_transfer {
    struct match_booking booking; /* who: NULL */
    const char *iban;             /* of the other account */
};

enum { MATCH_SHARES_MAX = 20 }; /* of one split, which is one request */

struct match_share {
    const char *who;
    int64_t cents; /* above zero */
};

/* What a person has decided about a reference. */
struct match_word {
    const char *ref;
    /* With none of these three, it is skipped. */
    const char *to; /* a party, an order or a batch */
    struct match_share *shares;
    bool distinct; /* it is not a duplicate */
    bool undo;     /* it is skipped even if it is booked */
    size_t share_count;
    const char *alias; /* set: the reference that the payment has in another format */
    bool used;         /* set: the statements have this reference */
    bool stays_booked; /* set: it was to be skipped, but is booked */
    bool superfluous;  /* set: it assigns or distinguishes what is booked, and changes nothing */
    bool remembered;   /* it stands for a struct match_decision */
};

/* Whether it can change a payment that is booked. */
static inline bool match_word_changes(const struct match_word *w)
{
    return w->to != NULL || w->share_count > 0 || w->undo;
}

/* A payment that is settled without a booking, so the ledger does not know it. */
struct match_decision {
    const char *ref;
    const char *order; /* the rejected one whose share or take-back it is; NULL: it was skipped */
    int64_t cents;
    int32_t day;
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
    /* Set by the caller; all outlive it. Orders change as the steps will change them, and
     * `bookings` may be replaced. */
    const struct camt *camt;
    struct match_order *orders;
    const struct match_booking *bookings;
    const struct match_booking *elsewhere; /* of the signer's other contracts; who: CONTRACT/WHO */
    struct match_contract *contracts;      /* at least one */
    struct match_contract outside; /* only documents, of the other contracts; who: CONTRACT */
    struct match_word *words;
    size_t order_count, booking_count, elsewhere_count, contract_count, word_count;
    const struct match_decision *decided; /* by earlier imports */
    size_t decided_count;
    const char *const *own_ibans; /* the contract's other accounts, which are nobody else's */
    size_t own_iban_count;
    int64_t earlier_cents; /* the sum of older bookings that `bookings` leaves out */
    /* No contract books a day before `floor`, and one has deleted bookings up to `latest_floor`. */
    int32_t floor, latest_floor;
    const char *own_hint; /* how to book the office's own money; may be NULL */
    const char *fee_hint; /* the same for fees */
    const char *fees;     /* who pays the bank's fees; if NULL, they are not booked */
    bool skips_fees;      /* they are not the contract's money */
    bool recalls;         /* all orders are given, so words may correct what no statement has */

    /* Results; owned. */
    struct match_step *steps;
    struct match_left *left;
    const char **assumed; /* references that count once, but may stand for two equal payments */
    struct match_double *doubles;
    struct match_decision *decisions; /* that are not among `decided` */
    struct match_transfer *transfers; /* they count as skipped */
    struct match_booking *expired;    /* payments before the floor without a booking; who: NULL */
    struct match_left *left_out; /* payments of the files that a person has skipped or taken out */
    struct match_booking *skipped_earlier; /* owned: payments that only an earlier import names */
    size_t transfer_count, expired_count, left_out_count, skipped_earlier_count;
    size_t step_count, left_count, assumed_count, double_count, decision_count;
    size_t there;                /* payments that were booked before */
    int64_t in_cents, out_cents; /* of all entries, each once */
    int64_t skipped_cents;
    int64_t before_floor_cents; /* of all entries of those days, booked or not */
    int64_t cancelled_cents; /* of rejected orders; 0 if the statements have both entries of each */

    /* Private. */
    struct arena arena;
    struct map by_id, by_batch, by_ref, movements, twins, by_payment, credited, reused, alike;
    struct map by_decision, by_who;
    struct match_order **next_of_who;      /* for each order */
    struct rejected_money *rejected_money; /* for each order */
    size_t alike_count;                    /* bookings and steps in `alike` */
};

/* Finds the steps. */
void match_run(struct match *m);

/* Whether a booking is of an entry of the statements. After match_run. */
bool match_explains(const struct match *m, const struct match_booking *b);

/* Whether the booking, or its entry if the statements have that, lies before the floor. */
bool match_is_before_floor(const struct match *m, const struct match_booking *b);

/* Whether an earlier import has kept the step's entry, which the files may have too. */
bool match_was_kept(const struct match_step *s);

/* The index of the contract of a `who`, and the name that this contract has for it. */
size_t match_contract_of(const struct match *m, const char *who);
const char *match_bare(const struct match *m, const char *who);

/* The reference that a step's `ref` or `of` has in its contract. */
const char *match_ledger_ref(const struct match *m, const char *ref);

/* Accepts a struct on which match_run was not called. */
void match_done(struct match *m);

#endif
