/* What the signer's other contracts know about an account: holds, debits, or another IBAN. */
#ifndef APPS_COMMON_BANK_STATEMENTS_BANK_RELATED_H
#define APPS_COMMON_BANK_STATEMENTS_BANK_RELATED_H

#include "apps/common/bank/orders/bank_mandate.h"

struct bank_related {
    char *contract; /* owned; the tables keep a pointer to the name */
    struct bank_tables tables;
    struct archive archive;
    struct bank_history history;
    struct bank_related *next;
};

/* Appends the names of the other contracts whose orders the issuer signs. With
 * `only_here`, those without a folder in this directory are not even fetched. */
err bank_related_find(struct bank_tables *b, bool only_here, json_t *names) ERR_MUST_USE;

/* Opens the named contracts that have a folder here. The caller frees *ret either way. If one is
 * unreadable, the call fails when the caller `collects`, because a debtor may have objected there;
 * otherwise it warns. */
err bank_related_open(struct bank_tables *b, const json_t *names, bool collects,
                      struct bank_related **ret) ERR_MUST_USE;

/* Warns if a related contract's list has a different IBAN for the account's holder. */
void bank_related_warn(const struct bank_related *first, const struct sepa_holder *account);

/* What her earlier orders, here and in the related contracts, mean for a new one. */
struct bank_stop {
    const struct match_order *hold; /* whose return or rejection stops it, or NULL */
    bool held_here;                 /* by this contract */
    bool is_doubtful;               /* the reader cannot tell whether a new account has ended it */
    bool is_old;                    /* the mandate needs a recent use; only then: */
    struct mandate_life life;
    bool lapsed;
};

/* The reason of a failure is in the session of the history's tables. */
err bank_related_find_stop(struct bank_history *h, struct bank_related *first,
                           const struct sepa_holder *account, const struct bank_tables_batch *batch,
                           struct bank_stop *ret) ERR_MUST_USE;

void bank_related_free(struct bank_related *first);

#endif
