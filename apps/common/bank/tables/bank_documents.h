/* The invoices, unpaid bills and recoveries whose numbers a payer may quote. */
#ifndef APPS_COMMON_BANK_TABLES_BANK_DOCUMENTS_H
#define APPS_COMMON_BANK_TABLES_BANK_DOCUMENTS_H

#include "apps/common/bank/tables/bank_tables.h"

/* The texts are in the arena of the tables. */
struct bank_documents {
    struct match_document *list; /* owned */
    size_t count;
};

/* Reads those that the profile may see; unless `all`, only the invoices of the window.
 * The caller frees the list either way. */
err bank_documents_read(struct bank_tables *b, bool all, struct bank_documents *ret) ERR_MUST_USE;

/* Appends the recoveries of another contract, with its name as their `who`. */
err bank_documents_add_outside(struct bank_tables *b, const char *contract,
                               struct bank_documents *all) ERR_MUST_USE;

#endif
