/* Limits an invoice's period of supply to the days on which the member's meters took part. */
#ifndef APPS_ENERGY_BILLING_OWN_DAYS_H
#define APPS_ENERGY_BILLING_OWN_DAYS_H

#include "apps/energy/billing/seller.h"

/* Sets `own` in the invoice and in `lines`, which are its own and still have the ledger's names of
 * meters. Only for a document that agrees with today's readings. */
void own_days_set(const struct seller_member *member, struct invoice *in,
                  struct invoice_line *lines);

#endif
