/* The JSON form of a payment's details, which the directory keeps while its line waits
 * (docs/reference/bank-statements.md). */
#ifndef APPS_FORMATS_BANK_KEPT_H
#define APPS_FORMATS_BANK_KEPT_H

#include <jansson.h>

#include "apps/formats/bank/camt.h"

/* A new object. `no` is the payment's place in its line, from 1. */
json_t *kept_payment(const struct camt_payment *p, uint32_t no);

/* False if the object is damaged. */
bool kept_read_payment(const json_t *payment, struct camt_payment *ret);

/* These read a member of any stored object, and return false if it is damaged. A missing amount
 * is 0. */
bool kept_read_day(const json_t *object, const char *name, int32_t *ret);
bool kept_read_cents(const json_t *object, const char *name, int64_t *ret);

#endif
