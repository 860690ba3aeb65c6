/* What earlier orders and their archived files mean for an account holder's next order. */
#ifndef APPS_COMMON_BANK_ORDERS_BANK_HISTORY_H
#define APPS_COMMON_BANK_ORDERS_BANK_HISTORY_H

#include "apps/common/bank/orders/bank_file.h"

/* Each holder has a list of the orders that a bank may have got, newest first: those that were
 * withdrawn are in it only if the bank rejected them. */
struct past_order {
    const struct match_order *order;
    const struct bank_tables_batch *batch;
    struct past_order *older;
};

struct bank_history {
    struct bank_tables *tables;
    struct archive *archive;
    struct bank_file *files; /* owned; one for each batch, read when first needed */
    size_t file_count;
    struct map by_holder;
    struct map undone; /* bookings, by reference */
    struct map undone_by_party;
    bool knows_floor;
    int32_t floor; /* orders before this day may be forgotten; see bank_mandate.c */
};

struct bank_past {
    const char *previous_iban;      /* NULL unless the account has changed since the last order */
    const struct match_order *hold; /* the latest order that stops further ones, or NULL */
    const char **hold_ids;          /* of all that do; in the arena of the tables */
    size_t hold_count;
    bool is_certain; /* a reader of all batches finds a hold too */
};

/* How today's account differs from that of an earlier order. */
struct account_difference {
    const char *old_iban; /* NULL if the IBAN is not known to have changed */
    bool new_mandate;
    const struct bank_payment *payment; /* NULL if the order is not archived */
};

/* Reads the orders and their returns; valid until they are read again.
 * The caller frees *ret either way. */
err bank_history_read(struct bank_tables *b, struct archive *archive,
                      struct bank_history *ret) ERR_MUST_USE;

/* The same from the orders, bookings and returns that the tables have. */
void bank_history_index(struct bank_tables *b, struct archive *archive, struct bank_history *ret);

/* After the caller has recorded orders for covered holders. */
err bank_history_read_new_orders(struct bank_history *h) ERR_MUST_USE;

/* If orders before the window matter for the holder's next order, reads everything again without
 * the window. */
err bank_history_load_older(struct bank_history *h, const char *holder, bool collects) ERR_MUST_USE;

/* Considers the orders before `batch`, which may be only planned. The holder has an open order, or
 * is covered. */
err bank_history_of(struct bank_history *h, const struct sepa_holder *account,
                    const struct bank_tables_batch *batch, struct bank_past *ret) ERR_MUST_USE;

/* Returns the holder's newest order before `batch`, or NULL. */
const struct past_order *bank_history_before(const struct bank_history *h, const char *holder,
                                             const struct bank_tables_batch *batch);

/* Whether `a` was recorded before `b`, which may be only planned. */
bool bank_batch_is_before(const struct bank_tables_batch *a, const struct bank_tables_batch *b);

/* Whether the bank has carried out the order, or still may. A rejected one can have any state. */
bool bank_order_is_accepted(const struct match_order *order);

/* Whether the bank has rejected or returned the order. */
bool bank_history_has_failed(const struct bank_history *h, const struct match_order *order);

err bank_history_compare(struct bank_history *h, const struct past_order *past,
                         const struct sepa_holder *account,
                         struct account_difference *ret) ERR_MUST_USE;

/* The details of a batch that was read; its `own` is NULL if it is not in this archive. */
err bank_history_file(struct bank_history *h, const struct bank_tables_batch *batch,
                      const struct bank_file **ret) ERR_MUST_USE;

/* The contract's own IBAN in the latest batch's file; NULL if that is unknown or unchanged. */
err bank_history_previous_own(struct bank_history *h, const char **ret) ERR_MUST_USE;

/* Accepts an all-zero struct. */
void bank_history_done(struct bank_history *h);

#endif
