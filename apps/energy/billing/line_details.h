/* What an invoice says about a line beyond the line's own row: who sells, why it has no VAT, and
 * whether its price is an average. */
#ifndef APPS_ENERGY_BILLING_LINE_DETAILS_H
#define APPS_ENERGY_BILLING_LINE_DETAILS_H

#include "apps/energy/billing/seller.h"

/* Reads who sells, and the reasons for exemptions as far as the profile may. DENIED, TIMEOUT. */
err line_details_read(struct seller *s) ERR_MUST_USE;

/* After that. Otherwise the community sells in the month that begins on this day. */
bool line_details_producers_sell(const struct seller *s, int32_t month);

/* Keeps the bands of a row of `supply`. */
void line_details_add_bands(struct seller *s, struct table_row *row);

/* Sets `exemption` and `average` of the document's restated lines, and `miscalculated`. The lines
 * still have their days and the ledger's names of meters. */
void line_details_set(struct seller *s, const struct seller_document *d, struct invoice *in,
                      struct invoice_line *lines);

#endif
