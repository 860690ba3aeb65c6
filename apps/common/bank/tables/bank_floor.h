/* The retention floor of a contract's bank orders and entries. */
#ifndef APPS_COMMON_BANK_TABLES_BANK_FLOOR_H
#define APPS_COMMON_BANK_TABLES_BANK_FLOOR_H

#include "apps/common/bank/tables/bank_tables.h"
#include "apps/common/retention/retention.h"

/* Both are NO_DAY if the contract deletes no entries. They differ only if it has several floors,
 * and it is not known which one applies. */
err bank_floor_read(const struct bank_tables *b, struct retention_floors *ret) ERR_MUST_USE;

#endif
