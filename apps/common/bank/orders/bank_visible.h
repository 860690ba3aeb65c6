/* The history of orders for a reader who needs only one party's, or may not read them all. */
#ifndef APPS_COMMON_BANK_ORDERS_BANK_VISIBLE_H
#define APPS_COMMON_BANK_ORDERS_BANK_VISIBLE_H

#include "apps/common/bank/orders/bank_history.h"

/* As bank_history_read, for the orders of settings.only, or else all that the profile sees. An
 * order's id is its place in the batch, so it is "" unless a hold may depend on it. A batch that
 * the profile cannot read gets the way and day of its name. */
err bank_visible_read(struct bank_tables *b, struct archive *archive,
                      struct bank_history *ret) ERR_MUST_USE;

#endif
