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

static int64_t standing_of(const struct seller_document *d)
{
    return d->payout > 0 ? d->payout : d->standing;
}

/* Whether she has a credit that is carried forward. */
static bool is_kept(const struct seller_document *d)
{
    return d->payout == 0 && d->standing > 0;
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

/* What her account leaves of the documents that end with `d` and credit her with that total. */
static int64_t remaining(const struct seller_document *d, int64_t total)
{
    const int64_t standing = standing_of(d);
    return is_kept(d) ? standing : within(standing, total);
}

/* Payments and pending debits cover the oldest documents first. */
static int64_t paid_since(const struct seller_member *member, const struct seller_document *d,
                          int64_t share)
{
    return share < 0 ? within(member->balance + member->asked + d->charged_later, share) - share
                     : 0;
}

static void set_means(const struct seller_member *member, const struct seller_document *d,
                      struct invoice *in)
{
    in->keeps_credit = d->payout == 0;
    if (member->debit == -standing_of(d) && member->debit_day >= d->invoice.issued) {
        in->debit_day = member->debit_day;
    }
}

void seller_payment_set(const struct seller_member *member, const struct seller_document *d,
                        struct invoice *in)
{
    const struct invoice *twin = issued_with(member, d);
    const int64_t own = credited(in);
    const int64_t other = twin == NULL ? 0 : credited(twin);
    const bool kept = is_kept(d);
    const int64_t both = remaining(d, own + other);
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
    in->paid_since = paid_since(member, d, share);
    in->earlier = leads ? standing_of(d) - both : 0;
    set_means(member, d, in);
    require(invoice_payable(in) == -share);
    require(kept || share == within(share, own));
}

const struct seller_document *seller_payment_last(const struct seller_document *first)
{
    const struct seller_document *d = first;
    while (d->next != NULL && d->next->invoice.first == d->invoice.first &&
           d->next->invoice.draft == d->invoice.draft &&
           (!d->ends_closing || d->next->revision == d->revision)) {
        d = d->next;
    }
    return d;
}

void seller_payment_set_joint(const struct seller_member *member,
                              const struct seller_document *last, struct invoice *invoices,
                              size_t count)
{
    require(count > 0);
    require(invoices[0].passes_through);
    int64_t total = 0;
    for (size_t i = 0; i < count; i++) {
        total += credited(&invoices[i]);
    }
    const int64_t all = remaining(last, total);
    const int64_t paid = paid_since(member, last, all);
    int64_t rest = all;
    int64_t unpaid = all + paid;
    /* Each takes as much as its own total allows, and the last one what remains. */
    for (struct invoice *in = invoices; in < invoices + count; in++) {
        const bool is_last = in == invoices + count - 1;
        const int64_t share = is_last ? rest : within(rest, credited(in));
        const int64_t unpaid_share = is_last ? unpaid : within(unpaid, share);
        in->carried = share - credited(in);
        in->paid_since = unpaid_share - share;
        in->earlier = is_last ? standing_of(last) - all : 0;
        in->kept = is_last && last->payout > 0 ? last->standing - last->payout : 0;
        if (count > 1) {
            in->joint = (struct invoice_joint){invoices, count, -all, paid};
        }
        set_means(member, last, in);
        rest -= share;
        unpaid -= unpaid_share;
    }
}
