/* `concordat invoice write` for a contract from the template `community`. */
#ifndef APPS_ENERGY_BILLING_SELLER_BILLS_H
#define APPS_ENERGY_BILLING_SELLER_BILLS_H

#include "apps/common/letters/issuing.h"
#include "apps/energy/billing/payments.h"
#include "apps/energy/billing/seller.h"

/* Prints notices, writes the files, and prints the table or JSON. Call it after seller_read.
 * Returns the exit code. */
int seller_bills_show(const struct bill_options *options, struct seller *s, struct issuing *issuing,
                      const struct payments *payments);

#endif
