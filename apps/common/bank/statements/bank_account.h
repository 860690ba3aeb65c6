/* The contracts that share one bank account, as one input for apps/formats/bank/match.h. */
#ifndef APPS_COMMON_BANK_STATEMENTS_BANK_ACCOUNT_H
#define APPS_COMMON_BANK_STATEMENTS_BANK_ACCOUNT_H

#include "apps/common/bank/tables/bank_documents.h"

struct bank_bookings {
    struct match_booking *list; /* owned */
    size_t count;
};

struct bank_account {
    /* The caller opens and closes them. The first has the session, the arena and the failure's
     * reason for all. A contract without a people list uses that of the first. */
    struct bank_tables *tables;
    size_t count;
    const char *iban; /* of the statements: the contracts' account, or a former one */
    bool orders_only; /* nothing will be booked, and the profile may not read the bookings */

    struct bank_bookings bookings;  /* of all these contracts */
    int64_t unread_cents;           /* of those before the window, or forgotten */
    const char *hides_forgotten;    /* a contract whose part of that sum is not readable, or NULL */
    struct bank_bookings elsewhere; /* of the signer's other contracts */
    json_t *others;                 /* the names of those */
    struct bank_documents outside;  /* their recoveries */
    struct match_contract contracts[MATCH_CONTRACTS_MAX];
    struct bank_documents documents[MATCH_CONTRACTS_MAX];
};

/* Reads what the statements and words of `m` need from the ledger, and sets its orders, bookings,
 * contracts, floors and hints. */
err bank_account_read(struct bank_account *a, struct match *m) ERR_MUST_USE;

/* Reads `bookings` again. */
err bank_account_read_bookings(struct bank_account *a) ERR_MUST_USE;

/* Converts WHO or CONTRACT/WHO, as typed, to the matcher's name. A contract may take money for any
 * name, so a mistyped one is stopped here. INVALID: unknown or ambiguous. */
err bank_account_resolve(struct bank_account *a, const char **who) ERR_MUST_USE;

/* The same for who pays the fees. The office's own name means its own money. */
err bank_account_resolve_fees(struct bank_account *a, const char **who) ERR_MUST_USE;

struct bank_tables_event bank_account_event(struct bank_account *a, const struct match *m,
                                            const struct match_step *step);

/* Stores the return codes that the contracts do not record; warns if it cannot. */
void bank_account_store_returns(struct bank_account *a, const struct match *m);

/* The names of all contracts become the keys of `ret`. */
err bank_list_contracts(struct session *s, json_t *ret) ERR_MUST_USE;

void bank_account_done(struct bank_account *a);

#endif
