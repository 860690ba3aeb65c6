/* What a producer has sold through invoices in her name: the totals that she declares, and the
 * overview that she receives. */
#ifndef APPS_ENERGY_INVOICE_SALES_H
#define APPS_ENERGY_INVOICE_SALES_H

#include <jansson.h>

#include "apps/energy/invoice/invoice.h"

/* Energy in mWh, amounts in cents. `net` is that of the energy, without the excise. */
struct sales_total {
    int64_t rate, energy, net, excise, tax;
    struct sales_total *next; /* with a lower rate */
};

/* Adds a document, which needs its lines, to a list that begins as NULL. */
void sales_add(struct sales_total **totals, const struct invoice *in, struct arena *a);

int64_t sales_gross(const struct sales_total *total);

/* A new object. */
json_t *sales_total_json(const struct sales_total *total, struct arena *a);

/* A producer's period. */
struct sales {
    struct contact producer, community;
    int32_t first, last;
    const struct invoice *copies; /* of her invoices */
    size_t count;
    bool has_draft;
    struct sales_total *totals;
    int64_t gross;
    int64_t own; /* what the documents addressed to her charge; negative: they credit */
};

/* The amount that is left to pay out to the seller, or 0. */
int64_t sales_payout(const struct sales *sales);

/* Allocates in the locale's arena. */
void sales_letter(const struct sales *sales, const struct locale *locale, struct document *ret);

#endif
