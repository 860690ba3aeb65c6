/* Readers for the two table schemas in which contracts store monthly bills. Both produce the types
 * of apps/energy/bill/bill.h. The schema is detected from the tables, not the contract's name. */
#ifndef APPS_ENERGY_BILLING_BILL_TABLES_H
#define APPS_ENERGY_BILLING_BILL_TABLES_H

#include "apps/energy/billing/bill_source.h"

struct bill_tables {
    const char *table, *field;   /* by which they are known */
    const char *documents;       /* the table with `payer`, `issued` and `gross` */
    const char *event;           /* that bills */
    const char *debts, *credits; /* families of accounts; may be the same */
    err (*read)(struct bill_source *s);
};

extern const struct bill_tables BOOKS_WALLETS; /* contracts/solar.rules */
extern const struct bill_tables BOOKS_LINES;   /* contracts/solar-bill.rules */

#endif
