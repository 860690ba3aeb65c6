/* The read policy that the setting `exact_reads` of a released template renders, by which a
 * deployed contract is recognized. NAME.exact, beside NAME.access in contracts/released, holds the
 * statements and tests to append, after any lines `without "description"`, each of which drops the
 * `allow` with that description. */
#ifndef CLI_TEMPLATE_EXACT_H
#define CLI_TEMPLATE_EXACT_H

#include "cli/template/template.h"

/* The combined source, as `access 2` or higher. It has only the tests of NAME.exact, because the
 * others may expect a reader that it removes. Fails with INVALID or LIMIT. */
err template_exact_policy(const struct template_source *source, struct arena *a, struct bytes *ret,
                          struct errtext *reterr) ERR_MUST_USE;

#endif
