/* What the parsers of all statement formats share to fill a struct camt. */
#ifndef APPS_FORMATS_BANK_STATEMENT_H
#define APPS_FORMATS_BANK_STATEMENT_H

#include "apps/formats/bank/camt.h"

#define STATEMENT_CENTS_MAX INT64_C(9999999999999)

struct bytes statement_trim(struct bytes text);

/* Appends as many whole characters as fit, after a space if `to` is not empty. */
void statement_append(char *to, size_t size, struct bytes text);

/* Replaces the text; the placeholders NOTPROVIDED and NONREF become "". */
void statement_keep(char *to, size_t size, struct bytes text);
#define KEEP(array, text) statement_keep((array), sizeof(array), (text))

/* Reads an amount of XML, such as 12.5, that is not negative and has no fraction of a cent. */
bool statement_cents(struct bytes text, int64_t *ret);

/* Sets the remittance text, and the fields that banks tag in it: EREF+... or /EREF/... */
void statement_remittance(struct camt_payment *p, struct bytes text);

/* Whether an IBAN or a national "BANK/NUMBER" is the account of c. If not, sets c->other. */
bool statement_is_own(struct camt *c, struct bytes account);

/* Each returns false, with a fault, beyond CAMT_ITEMS_MAX. */
bool statement_add_payment(struct camt *c, const struct place *at, const struct camt_payment *p);
bool statement_add_entry(struct camt *c, const struct place *at, const struct camt_entry *e);
bool statement_add_single(struct camt *c, const struct place *at, struct camt_entry e,
                          const struct camt_payment *p);
bool statement_add_status(struct camt *c, const struct status_item *item);

/* Adds a statement with the entries from s.first on, and checks its balances if it has them. */
bool statement_add(struct camt *c, struct camt_statement s);

/* Reports that the statement lacks its closing balance if `has_opening`, or else its opening
 * one. */
void statement_lacks_balance(struct camt *c, const struct camt_statement *s, bool has_opening);

#endif
