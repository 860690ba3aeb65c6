/* A member's bill for programs (docs/reference/bills.md). */
#ifndef APPS_ENERGY_BILLING_BILL_JSON_H
#define APPS_ENERGY_BILLING_BILL_JSON_H

#include <jansson.h>

#include "apps/energy/bill/text.h"

/* A new object; its sentences are in the locale's language. */
json_t *bill_json(const struct locale *locale, const struct bill_month *m,
                  const struct bill_member *one);

#endif
