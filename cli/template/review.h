/* What a user should read before proposing a rendered contract. Both functions append lines. */
#ifndef CLI_TEMPLATE_REVIEW_H
#define CLI_TEMPLATE_REVIEW_H

#include "cli/template/build.h"

/* Sample values that remain, merged signatures, measures that the ledger must add, and violated
 * conditions. */
void template_warnings(const struct contract_template *t, const struct template_build *built,
                       struct buf *out);

/* The first events of the template's first test, run with the user's parties, currency and terms,
 * and the resulting changes of balances. Nothing if the template has no test. Returns a warning if
 * an event faults, otherwise NULL. */
const char *template_example(const struct contract_template *t, const struct template_build *built,
                             struct buf *out);

#endif
