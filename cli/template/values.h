/* Checks that each setting is one value of the right type. This is what keeps code out of a
 * rendered contract: a value is either quoted or matches a grammar without operators. */
#ifndef CLI_TEMPLATE_VALUES_H
#define CLI_TEMPLATE_VALUES_H

#include "cli/template/template.h"

struct term;
struct type;

/* Returns the settings in the template's order and in canonical spelling. Fails with INVALID. */
err template_check_settings(const struct contract_template *t,
                            const struct template_settings *given, struct template_settings *ret,
                            struct errtext *reterr) ERR_MUST_USE;

/* The values of a term as a setting. False if a settings file cannot express them. */
bool template_term_setting(const struct rules_program *p, const struct term *term, struct arena *a,
                           struct template_setting *ret);

/* The source code of a checked value. */
const char *template_literal(const struct type *type, const char *value, struct arena *a);

/* "19.50%" becomes "19.5 pct". NULL if the text is not a number and a unit. */
const char *template_canonical_amount(const char *text, struct arena *a);

bool template_is_currency(const char *name);

#endif
