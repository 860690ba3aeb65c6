#include "apps/energy/billing/seller_payment.h"

#include <stdlib.h>

#include "base/require.h"

/* All amounts here are positive in the member's favour. */
static int64_t credited(const struct invoice *in)
{
    return (in->self_billed ? 1 : -1) * (in->net + in->tax);
}

/* The nearest amount between zero and the bound. */
static int64_t within(int64_t amount, int64_t bound)
{
    if ((amount < 0) != (bound < 0)) {
        return 0;
    }
    return llabs(amount) < llabs(bound) ? amount : bound;
}

/* A member who consumes and produces gets two documents at once. */
static const struct invoice *issued_with(const struct seller_member *member,
                                         const struct seller_document *d)
{
    for (const struct seller_document *x = member->documents; x != NULL; x = x->next) {
        if (x != d && x->invoice.first == d->invoice.first && x->revision == d->revision) {
            return &x->invoice;
        }
    }
    return NULL;
}

void seller_payment_set(const struct seller_member *member, const struct seller_document *d,
                        struct invoice *in)
{
    const struct invoice *twin = issued_with(member, d);
    const int64_t own = credited(in);
    const int64_t other = twin == NULL ? 0 : credited(twin);
    const int64_t standing = d->payout > 0 ? d->payout : d->standing;
    const bool kept = d->payout == 0 && standing > 0;
    const int64_t both = kept ? standing : within(standing, own + other);
    /* The document that contributes more settles as much as it can. */
    const bool credits_more = own == other ? in->self_billed : own > other;
    const bool leads = twin == NULL || credits_more == (both >= 0);
    const int64_t leading = kept ? both : within(both, leads ? own : other);
    const int64_t share = leads ? leading : both - leading;
    if (!leads && share == 0) {
        in->settled_with = twin->number;
        return;
    }
    in->carried = share - own;
    if (share < 0) { /* payments and pending debits cover the oldest documents first */
        in->paid_since = within(member->balance + member->asked + d->charged_later, share) - share;
    }
    in->earlier = leads ? standing - both : 0;
    in->keeps_credit = d->payout == 0;
    if (member->debit == -standing && member->debit_day >= in->issued) {
        in->debit_day = member->debit_day;
    }
    require(invoice_payable(in) == -share);
    require(kept || share == within(share, own));
}
