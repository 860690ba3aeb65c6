/* What each document of a selling community requests or announces.
 *
 * A document never exceeds its own total, because earlier ones account for the earlier balance. */
#ifndef APPS_ENERGY_BILLING_SELLER_PAYMENT_H
#define APPS_ENERGY_BILLING_SELLER_PAYMENT_H

#include "apps/energy/billing/seller.h"

/* Sets the payment fields of the invoice made from one of the member's issued documents. */
void seller_payment_set(const struct seller_member *member, const struct seller_document *d,
                        struct invoice *in);

#endif
