/* Invoices for contracts in which each producer sells, and the organiser is their agent.
 *
 * A buyer has one account for all sellers. Each invoice therefore requests at most its own total,
 * never the balance, and all of them together at most what she still has to pay. */
#ifndef APPS_ENERGY_BILLING_BILL_INVOICES_H
#define APPS_ENERGY_BILLING_BILL_INVOICES_H

#include "apps/energy/billing/payments.h"

/* Writes PDF, e-mails, e-invoices and journal for what the wanted members of a composed month have
 * bought. Returns the exit code. */
int bill_invoices_write(const struct bill_options *options, struct bill_month *month,
                        const struct people *people, const struct payments *payments);

#endif
