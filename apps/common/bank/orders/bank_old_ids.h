/* An order's id is its place in its batch. Once the contract has deleted some orders of a batch, as
 * when a legal hold keeps one, the others move up, and only the archived file has their true ids.
 * The directory notes rejections, returns and releases by id. */
#ifndef APPS_COMMON_BANK_ORDERS_BANK_OLD_IDS_H
#define APPS_COMMON_BANK_ORDERS_BANK_OLD_IDS_H

#include "apps/common/bank/orders/bank_file.h"

/* Gives the orders from before the retention floor the ids of their archived files. */
err bank_old_ids_restore(struct bank_tables *b, struct archive *archive) ERR_MUST_USE;

/* Whether the order surely has the id that the bank got. */
err bank_old_ids_is_true(struct bank_tables *b, const struct match_order *o,
                         bool *ret) ERR_MUST_USE;

#endif
