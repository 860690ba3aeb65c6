/* The totals of large batches, so that a list of files need not read their orders. A node adds up
 * only whole tables, so exports keep them in the directory, in bank-totals.json:
 *
 *   {"DD260817-1-3FA9C1": {"orders": 200000, "sum": "81234567.89 EUR"}}
 *
 * It is a cache: an export writes it again if it is lost or damaged. */
#ifndef APPS_COMMON_BANK_TABLES_BANK_TOTALS_H
#define APPS_COMMON_BANK_TABLES_BANK_TOTALS_H

#include "apps/common/bank/tables/bank_tables.h"

/* A new object; empty if the file is missing or damaged. */
json_t *bank_totals_read(const struct bank_tables *b);

/* Notes the batches whose orders were read, if they have several parts. Needs the lock. IO. */
err bank_totals_store(struct bank_tables *b) ERR_MUST_USE;

#endif
