/* The values that a request would replace: the rows of its dry run, beside those stored now. The
 * web UI's reviews select the same values (pages/src/forms/replaced.tsx). */
#ifndef CLI_COMMON_REPLACED_VALUES_H
#define CLI_COMMON_REPLACED_VALUES_H

#include "clients/core/session_ask.h"

/* Prints one line for each value on standard error, or why they cannot be told. The node gets the
 * encoded body without signatures, so it cannot record the request. */
void replaced_values_show(struct session *s, struct bytes body, const struct bytes *signers,
                          size_t signer_count);

#endif
