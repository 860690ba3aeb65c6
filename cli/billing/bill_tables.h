/* Readers for the two table schemas in which contracts store monthly bills. Both produce the types
 * of formats/bill/bill.h. The schema is detected from the tables, not the contract's name. */
#ifndef CLI_BILLING_BILL_TABLES_H
#define CLI_BILLING_BILL_TABLES_H

#include "cli/billing/bill_source.h"

struct bill_tables {
    const char *table, *field;   /* by which they are known */
    const char *event;           /* that bills */
    const char *debts, *credits; /* families of accounts; may be the same */
    err (*read)(struct bill_source *s);
};

extern const struct bill_tables BOOKS_WALLETS; /* contracts/solar.rules */
extern const struct bill_tables BOOKS_LINES;   /* contracts/solar-bill.rules */

#endif
