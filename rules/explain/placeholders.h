/* Placeholders in titles and reasons: "within {objection_weeks} weeks". They are filled in for
 * display only; what a node records is the text as written. The pages do the same in
 * pages/src/shell/placeholders.ts. */
#ifndef RULES_EXPLAIN_PLACEHOLDERS_H
#define RULES_EXPLAIN_PLACEHOLDERS_H

#include "base/arena.h"
#include "rules/explain/explain.h"

/* Appends a term's value as canonical JSON. Returns false if there is no such term, or if it has no
 * value. */
typedef bool rules_term_lookup(const void *ctx, struct bytes name, struct buf *json);

/* Appends the text with a value for each {NAME} that the lookup knows. Other braces stay. */
void rules_fill_with(struct bytes text, rules_term_lookup *lookup, const void *ctx,
                     enum rules_language language, struct buf *out);

/* The same with the program's terms on that day, or on its effective date if that is later.
 * Parameters are not filled in, because their values are in the state. */
void rules_fill(struct bytes text, const struct rules_program *program, int32_t day,
                enum rules_language language, struct buf *out);

/* The same as a text in the arena. */
const char *rules_filled(struct bytes text, const struct rules_program *program, int32_t day,
                         enum rules_language language, struct arena *a);

/* Appends "10 %" for "10.0000 pct", and "0.005 EUR/kWh" for "0.00500 EUR/kWh". Money keeps two
 * decimals. Returns false and appends nothing if the text is not an amount. */
bool rules_put_short_amount(struct bytes amount, enum rules_language language, struct buf *out);

#endif
