/* Open direct debits that exceed the debt, because of a payment or credit since the order, and open
 * transfers that exceed the credit, because of a correction or a new charge.
 * Debts are known in contracts that keep them in the account `wallet`, or by bill in `owed`.
 * Results are new arrays of `excess_orders`, or for transfers of `lowered_orders`
 * (docs/reference/bank.md). */
#ifndef APPS_COMMON_BANK_STATEMENTS_BANK_EXCESS_H
#define APPS_COMMON_BANK_STATEMENTS_BANK_EXCESS_H

#include "apps/common/bank/statements/bank_account.h"

/* Each debt takes a read of its own. With more open debits than this, a list has only those who
 * have paid by transfer, so that a tax roll does not hold up the office's home page. */
enum { BANK_EXCESS_READS_MAX = 500 };

/* Those that are not due before today, by the orders and bookings that the tables have. */
json_t *bank_excess_list(struct bank_tables *b, int32_t today);

/* The same for transfers. It is empty if there are too many to read. */
json_t *bank_excess_list_transfers(struct bank_tables *b, int32_t today);

/* Warns of those whose debtor has a payment in this import. `dry`: the ledger lacks its steps. */
json_t *bank_excess_after_import(const struct bank_account *a, const struct match *m, bool dry);

/* Whether that one of `batches` (bank_export.h) was ordered by an earlier export. */
bool bank_excess_is_given_again(const json_t *batches, const char *name);

/* Warns of debits and transfers whose party is in one of `batches` that was ordered earlier. */
void bank_excess_after_export(struct bank_tables *b, const json_t *batches);

/* The arguments of `bank withdraw` for one of them, in the arena of the tables. */
const char *bank_excess_withdrawal(struct bank_tables *b, const json_t *one);

#endif
