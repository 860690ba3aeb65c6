/* The contracts that share one bank account, as one input for apps/formats/bank/match.h. */
#ifndef APPS_COMMON_BANK_STATEMENTS_BANK_ACCOUNT_H
#define APPS_COMMON_BANK_STATEMENTS_BANK_ACCOUNT_H

#include "apps/common/bank/statements/bank_lines.h"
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

    const struct camt *camt;
    struct bank_lines lines;
    struct line_account *own;            /* of `iban` */
    int32_t floors[MATCH_CONTRACTS_MAX]; /* of retention */
    struct bank_bookings bookings;       /* of all these contracts */
    struct bank_bookings elsewhere;      /* of the signer's other contracts */
    json_t *others;                      /* the names of those */
    struct bank_documents outside;       /* their recoveries */
    struct match_contract contracts[MATCH_CONTRACTS_MAX];
    struct bank_documents documents[MATCH_CONTRACTS_MAX];
};

/* Passes on the reason of a failure in the session of one of the contracts. */
err bank_account_forward(struct bank_account *a, size_t contract, err e) ERR_MUST_USE;

/* Reads the accounts and the waiting lines, and sets `own` and `floors`. */
err bank_account_read_waiting(struct bank_account *a) ERR_MUST_USE;

/* If no contract holds the lines of that account yet, the first one does. */
struct line_account *bank_account_lines_of(struct bank_account *a, const char *iban);

/* Reads what the lines and words of `m` need from the ledger, and sets its orders, bookings and
 * contracts. INVALID if a contract outside the import holds the account's lines. */
err bank_account_read(struct bank_account *a, struct match *m) ERR_MUST_USE;

/* How to book the office's own money; NULL if no contract takes it. */
const char *bank_account_own_money_hint(struct bank_account *a);

/* Converts WHO or CONTRACT/WHO, as typed, to the matcher's name. A contract may take money for any
 * name, so a mistyped one is stopped here. INVALID: unknown or ambiguous. */
err bank_account_resolve(struct bank_account *a, const char **who) ERR_MUST_USE;

/* The same for who pays the fees. The office's own name means its own money. */
err bank_account_resolve_fees(struct bank_account *a, const char **who) ERR_MUST_USE;

/* The names of all contracts become the keys of `ret`. */
err bank_list_contracts(struct session *s, json_t *ret) ERR_MUST_USE;

void bank_account_done(struct bank_account *a);

#endif
