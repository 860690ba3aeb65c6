/* Invoices for contracts in which each producer sells, and the organiser is their agent.
 *
 * A buyer has one account for all sellers. Each invoice therefore requests at most its own total,
 * never the balance, and all of them together at most what the buyer still has to pay. */
#ifndef APPS_ENERGY_BILLING_BILL_INVOICES_H
#define APPS_ENERGY_BILLING_BILL_INVOICES_H

#include "apps/common/letters/issuing.h"
#include "apps/energy/billing/payments.h"

/* The month's invoices for the selected members (those with `wanted` set). The fields are
 * private. */
struct bill_invoices {
    struct bill_month *month;
    struct issuing *issuing;
    struct contact organiser;
    struct invoice *invoices;
    struct issuing_plan *plans;
    size_t count;
    struct map documents; /* the month's, by short number */
    bool itemized;        /* every purchase has the details that an invoice needs */
};

/* The details of a contact, in the arena. */
struct bill_person *bill_invoices_person(const struct contact *contact, struct arena *a);

/* Also gives the documents of the composed month their archived details. The caller frees *ret
 * either way. Fails like issuing_find. */
err bill_invoices_make(struct bill_month *month, struct issuing *issuing,
                       struct bill_invoices *ret) ERR_MUST_USE;

/* Archives the new invoices, and writes PDF, e-mails, e-invoices and journal. Returns the exit
 * code. */
int bill_invoices_write(const struct bill_invoices *c, const struct bill_options *options,
                        const struct payments *payments);

void bill_invoices_done(struct bill_invoices *c);

#endif
