/* An invoice as the letter that the member receives. */
#ifndef APPS_ENERGY_INVOICE_LETTER_H
#define APPS_ENERGY_INVOICE_LETTER_H

#include "apps/energy/invoice/invoice.h"

/* Includes the e-invoice if factur_x_possible. Allocates in the locale's arena. */
void invoice_letter(const struct invoice *in, const struct locale *locale, struct document *ret);

#endif
