/* The conditions that a template states on its terms (docs/reference/contract-settings.md). They
 * have their own file, so they also apply to contracts rendered from an earlier version. */
#ifndef CLI_TEMPLATE_CONDITIONS_H
#define CLI_TEMPLATE_CONDITIONS_H

#include "cli/template/render.h"

struct violation {
    const char *key;       /* of the condition's first term: "terms.vat" */
    const char *value;     /* "200 pct", or "200 pct from 2027-01-01" */
    const char *condition; /* with the values of its other terms */
    struct violation *next;
};

/* Evaluates each condition on the rendered contract's effective date and whenever one of its terms
 * changes later, and lists its first violation. Fails with INVALID or LIMIT if the conditions do
 * not compile. */
err template_violations(const struct contract_template *t, const struct template_output *rendered,
                        struct violation **ret, struct errtext *reterr) ERR_MUST_USE;

/* "terms.vat: 200 pct violates the template's condition: ..." */
const char *violation_text(const struct violation *v, struct arena *a);

#endif
