/* The invoice register, as tables in the locale's arena. Purchases are negative, so that a column's
 * sum is the community's result, apart from the rows that name a producer as the seller. */
#ifndef APPS_ENERGY_INVOICE_REGISTER_H
#define APPS_ENERGY_INVOICE_REGISTER_H

#include "apps/energy/invoice/invoice.h"
#include "apps/formats/text/spreadsheet.h"

struct sheet register_documents(const struct invoice *all, size_t count,
                                const struct locale *locale);
struct sheet register_lines(const struct invoice *all, size_t count, const struct locale *locale);

#endif
