/* The invoice register, as tables in the locale's arena. Purchases are negative, so that a column's
 * sum is the community's result. */
#ifndef FORMATS_INVOICE_REGISTER_H
#define FORMATS_INVOICE_REGISTER_H

#include "formats/bill/sheets.h"
#include "formats/invoice/invoice.h"

struct sheet register_documents(const struct invoice *all, size_t count,
                                const struct locale *locale);
struct sheet register_lines(const struct invoice *all, size_t count, const struct locale *locale);

#endif
