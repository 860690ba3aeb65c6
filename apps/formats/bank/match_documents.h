/* Finds the numbers of invoices and other documents in a remittance text, as people type them. */
#ifndef APPS_FORMATS_BANK_MATCH_DOCUMENTS_H
#define APPS_FORMATS_BANK_MATCH_DOCUMENTS_H

#include "apps/formats/bank/match.h"

/* Whom a name, an account or a text means. */
struct named {
    const char *who; /* NULL: nobody */
    bool several;
    bool needs_account; /* as in match_document */
    bool is_shortened;  /* the text has no complete number, so it is only a suggestion */
};

void named_add(struct named *n, const char *who);

/* Is told of each party or bill that a text names, perhaps several times. */
struct name_visitor {
    void (*visit)(void *context, const struct match_contract *c, const char *who);
    void *context;
};

/* Fills c->by_number. */
void match_documents_index(struct match_contract *c, struct arena *a);

/* Who owes the documents that the payment quotes. Letter case and separators do not matter. A
 * spelling that could be something else, such as a date, also needs the document's amount. `each`
 * may be NULL. */
struct named match_documents_find(const struct match_contract *c, const struct camt_payment *p,
                                  const struct name_visitor *each);

/* Overwrites those numbers with spaces in a copy of the payment's text. */
void match_documents_blank(const struct match_contract *c, const struct camt_payment *p,
                           char *copy);

/* The contract outside this import whose document the payment quotes, or NULL. */
const char *match_documents_outside(const struct match *m, const struct camt_payment *p);

#endif
