/* Finds the entries that several statements, or a statement and the ledger, have in common.
 *
 * References differ between formats, or are missing. So two entries of one day and amount are also
 * the same if no statement lists both, and one lists that day from its start. Otherwise they are
 * possible duplicates, and the user decides. She also decides if one of them is kept, and nothing
 * shows that they have the same payer, or if two tables may each have a part of the day.
 *
 * The reference of a movement that is booked on its value date ends in '@', so that later imports
 * look for it on nearby days too. The mark is not part of its identity. */
#ifndef APPS_FORMATS_BANK_DUPLICATES_H
#define APPS_FORMATS_BANK_DUPLICATES_H

#include "apps/formats/bank/match.h"

enum { VALUE_DAYS = 5 }; /* between a value date and the booking date */

/* A statement that lists a movement. Consecutive statements are represented by the first. */
struct listing {
    const struct camt_statement *first;
    struct listing *next;
};

/* One movement of the bank account, however many statements show it. */
struct movement {
    const char *ref;
    const char *who; /* NULL: unknown, or several */
    int64_t cents;   /* if booked: the sum of its bookings */
    int32_t day;
    bool booked, value_dated;
    bool other_account; /* it was booked from a statement of another bank account */
    bool repeated;      /* it was known when a statement listed it */
    bool certain;       /* the bank's reference or balances show that it hides no second payment */
    bool shifted;       /* `doubt` is due to a value date */
    bool explained;     /* the statements show its money */
    bool recalled;      /* its entry is made up from the ledger (match_recall.h) */
    bool from_start, whole_day;             /* how much of its day a statement lists */
    const struct camt_entry *entry;         /* the most detailed one; NULL: only in the ledger */
    const struct camt_entry *kept_entry;    /* what an earlier import has kept of it, or NULL */
    const struct camt_statement *statement; /* the first that lists it */
    const struct match_order *order;        /* that it is booked as, or names; may be NULL */
    const struct match_order *settled;      /* one of the orders that are booked under it */
    const struct match_booking *part;       /* one of its bookings REF#N */
    bool renamed;                           /* another movement has its bank reference */
    const struct movement *unlike;          /* such a one, which it is known not to repeat */
    struct movement *namesake; /* of a booked one: the entry that has its reference and day */
    struct listing *listings;
    struct movement *doubt; /* of which it may be a duplicate */
};

/* Fills m->movements. Returns those of the statements, each once, in m's arena, ended by NULL. */
struct movement **duplicates_merge(struct match *m);

/* The movement of a booking's reference, or NULL. */
struct movement *duplicates_find(const struct match *m, const char *ref);

/* False if the statements show that the two are different movements. */
bool duplicates_possible(const struct movement *a, const struct movement *b);

#endif
