/* Compares the payers of two movements. Formats give different details, and a booking has only its
 * party, so two payers may neither differ nor agree. */
#ifndef APPS_FORMATS_BANK_PAYERS_H
#define APPS_FORMATS_BANK_PAYERS_H

#include "apps/formats/bank/duplicates.h"

/* Whether they have different parties or, without those, different mandates or IBANs. */
bool payers_differ(const struct match *m, const struct movement *a, const struct movement *b);

/* Whether they have one order, or agree in the first of IBAN, name and text that both state. */
bool payers_agree(const struct match *m, const struct movement *a, const struct movement *b);

#endif
