/* What earlier orders and their archived files mean for an account holder's next order. */
#ifndef APPS_COMMON_BANK_BANK_HISTORY_H
#define APPS_COMMON_BANK_BANK_HISTORY_H

#include "apps/common/bank/bank_file.h"

struct bank_history {
    struct bank_tables *tables;
    struct archive *archive;
    struct bank_file *files; /* owned; one for each batch, read when first needed */
    size_t file_count;
    struct map by_holder;
    struct map undone; /* bookings, by reference */
    struct map undone_by_party;
};

struct bank_past {
    const char *previous_iban;      /* NULL unless her account has changed since her last order */
    bool amends_mandate;            /* a direct debit must announce the new account */
    const struct match_order *hold; /* the returned order that stops further ones, or NULL */
    const struct match_order *unexplained; /* her last order, if it came back without a code */
};

/* Reads the orders and their returns; valid until they are read again.
 * The caller frees *ret either way. */
err bank_history_read(struct bank_tables *b, struct archive *archive,
                      struct bank_history *ret) ERR_MUST_USE;

/* After the caller has recorded orders for covered holders. */
err bank_history_read_new_orders(struct bank_history *h) ERR_MUST_USE;

/* If orders before the window matter for her next one, reads everything again without it. */
err bank_history_cover(struct bank_history *h, const char *holder, bool collects) ERR_MUST_USE;

/* Considers the orders before `batch`, which may be only planned. The holder has an open order, or
 * is covered. */
err bank_history_of(struct bank_history *h, const struct sepa_holder *account,
                    const struct bank_tables_batch *batch, struct bank_past *ret) ERR_MUST_USE;

/* The contract's own IBAN in the latest batch's file; NULL if that is unknown or unchanged. */
err bank_history_previous_own(struct bank_history *h, const char **ret) ERR_MUST_USE;

/* Accepts an all-zero struct. */
void bank_history_done(struct bank_history *h);

#endif
