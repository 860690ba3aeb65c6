/* An invoice as UN/CEFACT Cross Industry Invoice XML, in the EN 16931 profile of Factur-X. */
#ifndef APPS_ENERGY_INVOICE_FACTUR_X_H
#define APPS_ENERGY_INVOICE_FACTUR_X_H

#include "apps/energy/invoice/invoice.h"

/* False for a draft, a wrong sum, a missing legal detail or an unknown country. */
bool factur_x_possible(struct arena *a, const struct invoice *in);

/* Sets the XML of the invoice's document. Requires factur_x_possible. */
void factur_x_attach(struct document *d, const struct invoice *in);

#endif
