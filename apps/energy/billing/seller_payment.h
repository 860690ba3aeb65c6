/* What each document of a selling community requests or announces.
 *
 * A document never exceeds its own total, because earlier ones account for the earlier balance.
 * A closing is the documents that one run of `community close` issues to a member for a period.
 * If producers are among their sellers, she pays one amount for all. */
#ifndef APPS_ENERGY_BILLING_SELLER_PAYMENT_H
#define APPS_ENERGY_BILLING_SELLER_PAYMENT_H

#include "apps/energy/billing/seller.h"

/* Sets the payment fields of the invoice made from one of the member's issued documents. */
void seller_payment_set(const struct seller_member *member, const struct seller_document *d,
                        struct invoice *in);

/* The last document of the closing that `first` begins. */
const struct seller_document *seller_payment_last(const struct seller_document *first);

/* The same as seller_payment_set for the invoices of one closing, which begins with a producer's.
 * `last` is the document of the last one. */
void seller_payment_set_joint(const struct seller_member *member,
                              const struct seller_document *last, struct invoice *invoices,
                              size_t count);

#endif
