/* The bank payments that a contract has booked, for the journal. */
#ifndef APPS_ENERGY_BILLING_PAYMENTS_H
#define APPS_ENERGY_BILLING_PAYMENTS_H

#include "apps/common/people/people.h"
#include "apps/energy/billing/bill_options.h"
#include "apps/energy/invoice/journal.h"
#include "cli/common/law.h"

struct payment_query {
    int32_t first, end; /* booking days; `end` is excluded */
    const struct bill_options *options;
    const struct people *people; /* for their names */
};

struct payments {
    struct journal_payment *list;
    size_t count;
};

/* Reads those that the profile may see into the month's arena. INVALID, DENIED, TIMEOUT. */
err payments_read(struct law *law, const struct payment_query *query, struct bill_month *month,
                  struct payments *ret) ERR_MUST_USE;

#endif
