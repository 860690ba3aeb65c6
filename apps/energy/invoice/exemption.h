/* Why a seller charges no VAT.
 *
 * With `reasons_by_line`, a line has the ledger's reason of its month. Without one, the reason is
 * taken from the seller's note, which may also hold her legal form and payment terms. So the note
 * is read by sentence, and those that claim an exemption appear only beside lines without VAT.
 * Other invoices have the whole note as the reason, and always print it. */
#ifndef APPS_ENERGY_INVOICE_EXEMPTION_H
#define APPS_ENERGY_INVOICE_EXEMPTION_H

#include "apps/energy/invoice/invoice.h"

/* Whether the line has no VAT, and not because the buyer owes it. */
bool exemption_applies(const struct invoice_line *l);

/* Whether the seller is a household that is not registered for VAT. */
bool exemption_is_private(struct arena *a, const struct invoice *in);

/* The reason beside such a line, or "". */
const char *exemption_of_line(const struct locale *locale, const struct invoice *in,
                              const struct invoice_line *l);

/* What the seller's note says apart from that. */
const char *exemption_other_note(struct arena *a, const struct invoice *in);

/* Whether the invoice omits a sentence of the note that claims an exemption, although that sentence
 * also gives a legal form, a register or payment terms. */
bool exemption_hides_details(struct arena *a, const struct invoice *in);

#endif
