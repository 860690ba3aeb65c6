/* What the signer's other contracts know about an account: a final return, or another IBAN. */
#ifndef APPS_COMMON_BANK_BANK_RELATED_H
#define APPS_COMMON_BANK_BANK_RELATED_H

#include "apps/common/bank/bank_history.h"

struct bank_related {
    struct bank_tables tables;
    struct archive archive;
    struct bank_history history;
    struct bank_related *next;
};

/* Appends the names of the other contracts whose orders the issuer signs. */
err bank_related_find(struct bank_tables *b, json_t *names) ERR_MUST_USE;

/* Opens those that have a folder here, and warns of unreadable ones. NULL: none. */
struct bank_related *bank_related_open(struct bank_tables *b, const json_t *names);

/* Sets *ret if a return has ended this account. Warns if another list has a different IBAN. */
err bank_related_check(struct bank_related *first, const struct sepa_holder *account,
                       const struct match_order **ret, struct errtext *reterr) ERR_MUST_USE;

void bank_related_free(struct bank_related *first);

#endif
