/* An invoice, a credit note or a debit note, as a part of a bill's page. */
#ifndef APPS_ENERGY_BILL_HTML_DOCUMENT_H
#define APPS_ENERGY_BILL_HTML_DOCUMENT_H

#include "apps/energy/bill/text.h"
#include "apps/formats/text/markup.h"

void html_document(const struct markup *k, const struct bill_month *m,
                   const struct bill_document *d);

/* Name and address. */
void html_address(const struct markup *k, const struct bill_member *who,
                  const struct bill_person *p);

/* The name in these details, or else the party. */
const char *html_name(const struct bill_member *who, const struct bill_person *p);

/* Opens a table and its body. Columns from `first_number` on are numbers; NULL ends them. */
void html_table(const struct markup *k, size_t first_number,
                const struct translation *const *headings);
#define HTML_TABLE(k, first, ...)                                                                  \
    html_table(k, first, (const struct translation *const[]){__VA_ARGS__, NULL})

#endif
