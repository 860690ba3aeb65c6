/* The JSON form of what an import has not settled, so that a later one can match it without the
 * files (docs/reference/bank.md).
 *
 * A kept statement is the original one, reduced to the payments that are still open and to what
 * duplicates.h needs of the rest. Matching it is therefore like importing its file again. */
#ifndef APPS_FORMATS_BANK_KEPT_H
#define APPS_FORMATS_BANK_KEPT_H

#include <jansson.h>

#include "apps/formats/bank/match.h"

/* A new array of statements with what is left, and with the payment of each step for which `whys`
 * has a text. `whys` may be NULL. Nothing from before a retention floor is added.
 * After match_run. */
json_t *kept_statements(const struct match *m, const char *const *whys);

/* Adds one of them, before camt_finish. False if it is damaged, or if c is full; c must then not be
 * matched. */
bool kept_add_statement(struct camt *c, const json_t *statement);

/* A new object. */
json_t *kept_decision(const struct match_decision *d);

/* The result refers to the object. False if that is damaged. */
bool kept_read_decision(const json_t *decision, struct match_decision *ret);

#endif
