/* Gives invoices the details with which they were issued. */
#ifndef APPS_ENERGY_BILLING_INVOICE_ARCHIVE_H
#define APPS_ENERGY_BILLING_INVOICE_ARCHIVE_H

#include "apps/common/letters/issuing.h"
#include "apps/energy/invoice/invoice.h"

/* *ret has one plan for each invoice, in the arena. The invoices refer to the plans, which the
 * caller frees either way. Fails like issuing_find. */
err invoice_archive_plan(struct issuing *run, struct invoice *invoices, size_t count,
                         struct arena *a, struct issuing_plan **ret) ERR_MUST_USE;

/* Gives a seller's copy the details of its original, if the profile is the issuer's and the archive
 * has it. The copy refers to the all-zero plan, which the caller frees either way. */
err invoice_archive_restore(struct issuing *run, struct invoice *copy, struct arena *a,
                            struct issuing_plan *plan) ERR_MUST_USE;

/* Accepts NULL. */
void invoice_archive_done(struct issuing_plan *plans, size_t count);

#endif
