/* What the signer's other contracts know about an account: holds, debits, or another IBAN. */
#ifndef APPS_COMMON_BANK_BANK_RELATED_H
#define APPS_COMMON_BANK_BANK_RELATED_H

#include "apps/common/bank/bank_mandate.h"

struct bank_related {
    struct bank_tables tables;
    struct archive archive;
    struct bank_history history;
    struct bank_related *next;
};

/* Appends the names of the other contracts whose orders the issuer signs. With
 * `only_here`, those without a folder in this directory are not even fetched. */
err bank_related_find(struct bank_tables *b, bool only_here, json_t *names) ERR_MUST_USE;

/* Opens those that have a folder here, and warns of unreadable ones. NULL: none. */
struct bank_related *bank_related_open(struct bank_tables *b, const json_t *names);

/* Warns if another list has a different IBAN for her. */
void bank_related_warn(const struct bank_related *first, const struct sepa_holder *account);

/* Sets *ret if a return or rejection has ended this account or, for a direct debit, stops this
 * mandate. */
err bank_related_hold(struct bank_related *first, const struct sepa_holder *account, bool collects,
                      const struct match_order **ret, struct errtext *reterr) ERR_MUST_USE;

/* Counts their direct debits under this mandate. */
err bank_related_add_uses(struct bank_related *first, const struct sepa_holder *account,
                          struct mandate_life *life, struct errtext *reterr) ERR_MUST_USE;

void bank_related_free(struct bank_related *first);

#endif
