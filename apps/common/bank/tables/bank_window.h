/* Limits what a bank command reads, so that a month's work does not grow with the ledger's age.
 *
 *   before the window                          | 14 months        | the statements or the due date
 *   bookings: their sum                        | every booking
 *   orders: only batches with an open order    | every order
 *   invoices: none                             | every invoice
 *
 * The node scans the older rows, but does not send them. A command that meets something older moves
 * or drops the window: see bank_mentions.h and bank_history_load_older. */
#ifndef APPS_COMMON_BANK_TABLES_BANK_WINDOW_H
#define APPS_COMMON_BANK_TABLES_BANK_WINDOW_H

#include <jansson.h>

#include "apps/formats/bank/match.h"
#include "proto/query.h"
#include "rules/host/row_filter.h"

enum { BANK_WINDOW_DAYS = 430 }; /* a direct debit can be refunded for 13 months */

struct bank_window {
    bool is_set; /* otherwise everything is read */
    int32_t start;
    struct map open_batches; /* by name; read once, as an old batch gets no new order */
    bool knows_open_batches;
    const char **unread_parts; /* owned: the keys of bank_batch whose orders were left out */
    size_t unread_part_count;
};

struct bank_tables;
typedef err bank_tables_on_row(struct bank_tables *b, void *ctx, const json_t *key,
                               const json_t *row);

/* Sets no window if the contract's tables lack the fields by which it selects. */
void bank_window_set(struct bank_tables *b, int32_t start);

/* Without a window, these return the request as it is. `value` may be NULL. */
struct rows_request bank_window_where(struct bank_tables *b, struct rows_request q,
                                      const char *field, enum row_test test, const char *value);
struct rows_request bank_window_since(struct bank_tables *b, struct rows_request q,
                                      const char *field);

/* The sum of the bookings before the window, which must be set. */
err bank_window_read_sum(struct bank_tables *b, int64_t *ret) ERR_MUST_USE;

/* Whether the party has an order that bank_tables_read_orders has left out. */
err bank_window_has_earlier_order(struct bank_tables *b, const char *who, bool *ret) ERR_MUST_USE;

/* `take` may also get paid bills. */
err bank_window_each_unpaid_bill(struct bank_tables *b, bank_tables_on_row *take,
                                 void *ctx) ERR_MUST_USE;

/* Afterwards no window is set. Accepts an all-zero struct. */
void bank_window_done(struct bank_window *w);

#endif
