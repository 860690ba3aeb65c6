/* The invoices and credit notes of any contract that has the table doc_head. */
#ifndef APPS_ENERGY_BILLING_DOC_INVOICES_H
#define APPS_ENERGY_BILLING_DOC_INVOICES_H

#include "apps/common/letters/issuing.h"
#include "apps/energy/billing/payments.h"
#include "apps/energy/billing/seller.h"

struct doc_invoices_request {
    const struct bill_options *options;
    struct seller_period period;
    const char *number;       /* instead of the period; or NULL */
    const char *presentation; /* the path of the labels, or NULL */
    struct issuing *issuing;
    const struct payments *payments;
};

/* Writes or prints them. Returns the exit code, and prints the reason of a failure. */
int doc_invoices_show(struct law *law, const struct doc_invoices_request *request);

#endif
