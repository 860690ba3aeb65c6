/* An invoice, a credit note or a debit note, as a part of a bill's page. */
#ifndef FORMATS_BILL_HTML_DOCUMENT_H
#define FORMATS_BILL_HTML_DOCUMENT_H

#include "formats/bill/markup.h"

void html_document(const struct markup *k, const struct bill_month *m,
                   const struct bill_document *d);

/* Name and address. */
void html_address(const struct markup *k, const struct bill_member *who);

/* Opens a table and its body. Columns from `first_number` on are numbers; SAY_COUNT ends them. */
void html_table(const struct markup *k, size_t first_number, const enum bill_word *headings);
#define HTML_TABLE(k, first, ...)                                                                  \
    html_table(k, first, (const enum bill_word[]){__VA_ARGS__, SAY_COUNT})

#endif
