/* Which orders the bank has rejected, whatever their state on the ledger.
 *
 * A contract may record the code of a withdrawn order in bank_rejection. That leaves out orders
 * that are booked already, orders that another party must withdraw, and those of release 0.4. So
 * every rejection is also kept in the directory, in bank-rejections.json:
 *
 *   {"version": 1, "orders": {"DD260817-1-3FA9C1-2": "AC04"}}
 *
 * The file also has each order's struct match_reports: what holds for a whole batch in "files", and
 * the rest in "lines". */
#ifndef APPS_COMMON_BANK_ORDERS_BANK_REJECTIONS_H
#define APPS_COMMON_BANK_ORDERS_BANK_REJECTIONS_H

#include "apps/common/bank/tables/bank_tables.h"

/* Sets `rejection` and `reports` of the orders that were read. CORRUPT. */
err bank_rejections_read(struct bank_tables *b) ERR_MUST_USE;

/* Adds the `rejection` of these orders to the directory, and leaves it locked if that is a change.
 * Call it before they are withdrawn. Warns if it cannot. */
void bank_rejections_store(struct bank_tables *b, const struct match_order *orders, size_t count);

/* The same after status reports: also stores `reports`, and removes the contradicted rejections. */
void bank_rejections_store_reports(struct bank_tables *b, const struct match_order *orders,
                                   const bool *contradicted, size_t count);

/* Adds {who: order} for each withdrawn order that the bank may execute, unless its amount is
 * booked, returned or ordered again. Warns of each open order that repeats one. The bookings,
 * orders and returns are read. */
void bank_rejections_find_revived(const struct bank_tables *b, json_t *ids);

/* Names the command for each rejected order that the party which books could not withdraw. */
void bank_rejections_warn_open(struct bank_tables *b);

/* The event that withdraws an open order, with its `rejection` if the contract takes one. `who` is
 * the contract's own name for the party. */
struct bank_tables_event bank_rejections_withdrawal(struct bank_tables *b,
                                                    const struct match_order *o, const char *who);

/* The command that does the same, in the arena. */
const char *bank_rejections_command(struct bank_tables *b, const struct match_order *o,
                                    const char *who);

#endif
