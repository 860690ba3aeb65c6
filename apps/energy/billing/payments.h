/* The bank payments that a contract has booked, for the journal. */
#ifndef APPS_ENERGY_BILLING_PAYMENTS_H
#define APPS_ENERGY_BILLING_PAYMENTS_H

#include "apps/common/people/people.h"
#include "apps/energy/billing/bill_options.h"
#include "apps/energy/invoice/journal.h"
#include "cli/common/law.h"

struct payment_query {
    int32_t first, end; /* days on which they count; `end` is excluded */
    const struct bill_options *options;
    const struct people *people; /* for their names */
};

struct payments {
    struct journal_payment *list;
    size_t count;
};

/* The parties whose money is no member's: the present and earlier holders of two roles. */
struct payment_roles {
    struct law_parties community, tax_office;
};

/* The names last as long as the law. DENIED, TIMEOUT. */
err payments_read_roles(struct law *law, struct payment_roles *ret) ERR_MUST_USE;
enum journal_role payments_role(const struct payment_roles *roles, const char *party);

/* The ledger marks a payment and its return alike, and only newer contracts link them. Of two
 * unlinked ones of one party with opposite amounts, this takes the later one for the return. It
 * reorders the list. */
void payments_find_reversals(struct payments all);

/* Reads those that the profile may see into the arena. INVALID, DENIED, TIMEOUT. */
err payments_read(struct law *law, const struct payment_query *query, struct arena *a,
                  struct payments *ret) ERR_MUST_USE;

#endif
