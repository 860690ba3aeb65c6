/* A member's bill for programs (docs/BILLS.md). */
#ifndef CLI_BILLING_BILL_JSON_H
#define CLI_BILLING_BILL_JSON_H

#include <jansson.h>

#include "formats/bill/text.h"

/* A new object; its sentences are in the locale's language. */
json_t *bill_json(const struct locale *locale, const struct bill_month *m,
                  const struct bill_member *one);

#endif
