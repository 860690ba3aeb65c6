/* The documents of the template `community`, from the rows of its tables.
 *
 * The community's are in `document` and `line`, and those in a producer's name in `sale_document`
 * and `sale_line`. A chain is the documents of one period, recipient and seller. Each restates the
 * whole period in its lines, and its totals are the difference to the one before. */
#ifndef APPS_ENERGY_BILLING_DOCUMENT_ROWS_H
#define APPS_ENERGY_BILLING_DOCUMENT_ROWS_H

#include "apps/energy/invoice/invoice.h"
#include "base/map.h"
#include "clients/core/row_fields.h"

/* The contract's name of each enum invoice_item. */
extern const char *const SELLER_ITEMS[INVOICE_ITEMS];

struct seller_document {
    struct invoice invoice; /* as recorded: without contacts, lines, usage and payment */
    const char *who;        /* the recipient */
    const char *producer;   /* the seller, if the document is in her name; or NULL */
    struct invoice_line *lines;
    size_t line_count;
    int64_t revision;
    const struct seller_document *previous; /* the one that it corrects, or NULL */
    /* For the caller. */
    int64_t standing, payout;
    bool ends_closing;     /* no further document is paid together with it */
    int64_t charged_later; /* by the member's newer documents; read only for a reissue */
    struct seller_document *next, *next_sale;
};

/* Set `arena`, and leave the rest zero. */
struct document_rows_index {
    struct arena *arena;
    struct map documents; /* by their key; the latest of a chain also with revision 0 */
};

/* The rows of a chain come in order. The result is in the arena. */
struct seller_document *document_rows_add(struct document_rows_index *index, struct table_row *row);

/* Ignores the line of a document that was not added. */
void document_rows_add_line(struct document_rows_index *index, struct table_row *row);

/* Gives the invoice its lines, followed by the reversal of the previous document's. So a changed
 * rate moves between the totals. Returns them, in the arena. */
struct invoice_line *document_rows_restate(const struct seller_document *d, struct arena *a,
                                           struct invoice *in);

/* Accepts an all-zero struct. */
void document_rows_done(struct document_rows_index *index);

#endif
