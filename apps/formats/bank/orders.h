/* What a contract has ordered from the bank and booked. Cents above zero came in. */
#ifndef APPS_FORMATS_BANK_ORDERS_H
#define APPS_FORMATS_BANK_ORDERS_H

#include "base/map.h"

enum match_state { MATCH_OPEN, MATCH_BOOKED, MATCH_WITHDRAWN };

/* What status reports have said of an order, by the bank's clock: Unix times in milliseconds, or 0
 * for never. status_verdict.h compares them. */
struct match_reports {
    int64_t file_accepted, line_accepted; /* the latest */
    int64_t file_rejected, line_rejected; /* the latest */
    int64_t duplicate;                    /* the earliest */
    bool revived;                         /* it is withdrawn, but the bank may execute it */
};

/* One payment of a batch. Those of a batch stand together. */
struct match_order {
    const char *batch, *id; /* id: end to end */
    const char *who;
    const char *holder; /* the party whose bank account it is */
    uint32_t no;        /* in its batch, from 1 */
    int64_t cents;      /* above zero: a direct debit */
    int32_t due;
    enum match_state state;
    const char *ref;         /* BOOKED: of the booking */
    const char *part;        /* the contract's name for its part of the batch; NULL: as `batch` */
    const char *return_code; /* the bank's reason for a return, such as "MD07", or NULL */
    const char *rejection;   /* the bank's rejection code, or NULL if not rejected */
    struct match_reports reports;
};

/* Whether the bank has executed it or still may, as far as its state shows. */
static inline bool match_order_stands(const struct match_order *o)
{
    return o->state != MATCH_WITHDRAWN || o->reports.revived;
}

/* The bank account of a booking that has no line, compared with that of the statements. */
enum match_account { MATCH_UNKNOWN_ACCOUNT, MATCH_THIS_ACCOUNT, MATCH_OTHER_ACCOUNT };

struct match_booking {
    const char *ref, *who;
    int64_t cents;
    int32_t day;
    bool undone;             /* it reverses another booking, or was reversed */
    bool is_undo;            /* the office has made it to reverse another */
    bool is_void;            /* it is an undo, or an undo has reversed it */
    const char *reverses;    /* the reference of that other booking; NULL if it is not recorded */
    const char *return_code; /* of its return, or NULL */
    enum match_account account;
};

/* by_batch gets the first order of each batch. */
void match_index_orders(struct match_order *orders, size_t count, struct map *by_id,
                        struct map *by_batch);

/* Looks in one of those maps. Banks may give an id back in another letter case. */
struct match_order *match_find_id(const struct map *in, struct bytes id);

/* The same for the id in its own field, or else for each word of the text. */
struct match_order *match_find_named(const struct map *in, const char *id, const char *text);

/* Sets `is_void` in one contract's bookings, from `is_undo` and `reverses`. Up to release 0.6, only
 * its reference showed an undo; for these it sets all three. */
void match_mark_void(struct match_booking *bookings, size_t count);

#endif
