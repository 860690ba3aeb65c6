/* An invoice as the letter that the member receives. */
#ifndef FORMATS_INVOICE_LETTER_H
#define FORMATS_INVOICE_LETTER_H

#include "formats/invoice/invoice.h"

/* Includes the e-invoice if factur_x_possible. Allocates in the locale's arena. */
void invoice_letter(const struct invoice *in, const struct locale *locale, struct document *ret);

#endif
