/* What earlier imports could not book, and what they settled without a booking.
 *
 * An import keeps both in the folder of its first contract (directory/kept_entries.h), and reads
 * the folders of all its contracts. It matches a kept entry again only if it has the entry's bank
 * account and all contracts of the import that kept it: with fewer, money that fits two contracts
 * would seem to fit one. The other entries are only listed. */
#ifndef APPS_COMMON_BANK_STATEMENTS_BANK_KEPT_H
#define APPS_COMMON_BANK_STATEMENTS_BANK_KEPT_H

#include "apps/common/bank/statements/bank_account.h"

/* Why an entry is kept while its booking is not known to be signed. */
#define BANK_KEPT_BOOKABLE "it can be booked now"

struct bank_kept {
    struct bank_account *account;
    json_t *files[MATCH_CONTRACTS_MAX];   /* as they were read */
    json_t *matched[MATCH_CONTRACTS_MAX]; /* the statements in each that this import replaces */
    size_t stored_decisions;              /* of the match */
    bool warned;
};

/* The caller frees *ret either way. CORRUPT. */
err bank_kept_load(struct bank_account *a, struct bank_kept *ret) ERR_MUST_USE;

/* The account whose entries an import without statements should match: `own`, unless only others
 * have any. */
const char *bank_kept_account(const struct bank_kept *k, const char *own);

/* Adds the entries that can be matched to the statements, before camt_finish, and sets m->decided.
 * CORRUPT. */
err bank_kept_add(struct bank_kept *k, struct camt *c, struct match *m) ERR_MUST_USE;

/* Replaces those entries by what `m` has left, and by its steps with a text in `whys`. Adds its
 * decisions. It can be repeated. Warns once if it cannot. */
void bank_kept_store(struct bank_kept *k, const struct match *m, const char *const *whys);

/* A new array of the entries that were not matched, with the keys of a report's `left`. Those that
 * the statements of `m` have are left out. */
json_t *bank_kept_unmatched(const struct bank_kept *k, const struct match *m);

/* Appends all entries of one contract's folder as they were last matched, without those whose
 * booking was signed since. The caller has read the bookings. CORRUPT. */
err bank_kept_list(struct bank_tables *b, json_t *list) ERR_MUST_USE;

/* The part of a kept payment that is still to be booked. */
struct bank_kept_part {
    const char *ref;
    const char *withdrawn_order; /* the id of the withdrawn transfer that it executes, or "" */
    int64_t cents;               /* positive for incoming money */
    bool is_return;
    const json_t *payment; /* with the members of a struct camt_payment */
};

typedef void bank_kept_visitor(void *context, const struct bank_kept_part *part);

/* Visits what is kept in `folder` and that `b` has not booked since. The caller has read the
 * bookings. CORRUPT. */
err bank_kept_each_unbooked(struct bank_tables *b, const struct folder *folder,
                            bank_kept_visitor *visit, void *context) ERR_MUST_USE;

/* Accepts an all-zero struct. */
void bank_kept_done(struct bank_kept *k);

#endif
