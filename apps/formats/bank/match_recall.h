/* Booked payments as the ledger alone shows them, so that they can be corrected without their
 * statement (apps/formats/bank/match.h). */
#ifndef APPS_FORMATS_BANK_MATCH_RECALL_H
#define APPS_FORMATS_BANK_MATCH_RECALL_H

#include "apps/formats/bank/match_steps.h"

/* A payment of this account that is no order and no return, and has not been taken out. */
struct recalled {
    const char *ref; /* without the marks of corrections and shares */
    int64_t cents;
    int32_t day;
    const struct match_booking *shares[MATCH_SHARES_MAX]; /* its bookings that are in force */
    size_t share_count;
    bool unfit; /* private */
};

bool match_recall_is_share(const struct match_booking *b);

/* The latest first, in the arena. `m` must have all orders that these bookings carry out. */
struct recalled *match_recall_all(const struct match *m, const struct match_booking *bookings,
                                  size_t booking_count, struct arena *a, size_t *ret_count);

/* Calls `take` for each of them that an unused word changes. Its line has no name, account or text,
 * and is never kept. After the lines of the statements. */
void match_recall_named(struct match *m, void (*take)(struct match *m, struct line *l));

#endif
