/* The shares and items of lines (match.h), and the steps that book, set aside and undo them. */
#ifndef APPS_FORMATS_BANK_SHARES_H
#define APPS_FORMATS_BANK_SHARES_H

#include "apps/formats/bank/match.h"

/* A booking of the ledger or of an earlier step. */
struct booked {
    struct match_booking booking;
    struct match_order *order;              /* that it carries out, or NULL */
    struct booked *returned_by, *return_of; /* NULL also if release 0.6 has booked the return */
    struct booked *earlier;                 /* of the same `who` */
};

struct share {
    enum share_kind kind;
    const char *ref;
    int64_t cents;
    struct booked *booked;              /* of SHARE_BOOKED */
    const char *booked_as;              /* of SHARE_ENTERED */
    const struct match_order *rejected; /* of SHARE_REJECTED, or NULL */
    struct share *other;                /* likewise: the credit of this take-back, or the reverse */
    struct bank_line *line;
    struct share *next;
};

/* Where in its line a reference belongs. */
struct share_place {
    uint32_t part;
    bool is_rest;
};

struct share_place share_place_of(const char *ref);

/* Whether the item has that place, or has it as its payment or its rest. */
bool share_is_within(const char *ref, struct share_place item);

/* The order that it carries out, returns or cancels; or NULL. */
const struct match_order *share_order(const struct share *s);

struct share *shares_add(struct match *m, struct bank_line *line, struct share share);

/* False if some are in a contract outside this import, or were deleted. */
bool shares_are_complete(const struct bank_line *line);

/* Whether the credit and the take-back of a rejected order are set aside. */
bool shares_is_cancelled(const struct match *m, const struct match_order *o);

/* Makes the ledger's booking known to shares_find_booked. */
struct booked *shares_index_booking(struct match *m, const struct match_booking *k);
struct booked *shares_find_booked(const struct match *m, const char *who, const char *ref);

/* The first of a list through `earlier`. */
struct booked *shares_bookings_of(const struct match *m, const char *who);

/* NULL unless the order is booked, and its booking was read. */
struct booked *shares_booking_of(const struct match *m, const struct match_order *o);

/* ---- items ---- */

/* Its payment is that of the line's details, if they have it. */
struct match_item *shares_new_item(struct match *m, struct bank_line *line,
                                   struct share_place place, int64_t cents);

/* Appends what waits of the line to m->items; unless `part` is 0, only of that part. */
void shares_find_items(struct match *m, struct bank_line *line, uint32_t part);

/* Marks the item as assigned. Unless `cents` is all of it, returns a new item of m->items for the
 * rest; else NULL. */
struct match_item *shares_settle(struct match *m, struct match_item *item, int64_t cents);

/* The item for an order's share of a batch. */
struct match_item *shares_item_of_order(struct match *m, struct match_item *batch,
                                        const struct match_order *o);

/* Whether that share is booked. */
bool shares_has_order(struct match *m, const struct match_item *batch, const struct match_order *o);

/* ---- steps; each result is valid until the next ---- */

struct match_step *shares_book(struct match *m, struct match_item *item, const char *who,
                               int64_t cents);

/* If the order is not open, it is booked as its party's own payment. */
void shares_carry_out(struct match *m, struct match_item *item, struct match_order *o);

/* `code` may be NULL. */
void shares_return(struct match *m, struct match_item *item, struct booked *of, const char *code);

struct match_step *shares_set_aside(struct match *m, struct match_item *item, enum share_kind kind,
                                    int64_t cents);

/* Sets the credit or the take-back of a rejected order aside. */
struct match_step *shares_cancel(struct match *m, struct match_item *item,
                                 const struct match_order *o, int64_t cents);

/* Undoes the shares within the item. A return of one of them is undone first, and waits again, and
 * so does the other line of a rejected order. */
void shares_undo(struct match *m, struct match_item *item);

/* Makes the steps from `first` on atomic, unless they are too many for one request. */
void shares_join(struct match *m, size_t first);

/* ---- orders ---- */

struct order_link {
    struct match_order *order;
    struct order_link *next;
};

/* In the order of m->orders. */
const struct order_link *shares_orders_of(struct match *m, const char *who);

/* Those of the holders that have the payment's mandate or, if it has none, its IBAN. */
const struct order_link *shares_orders_by_account(struct match *m, const struct camt_payment *p);

struct holder_link {
    const char *party;
    size_t contract;
    struct holder_link *next;
};

/* Who has this IBAN or mandate. */
const struct holder_link *shares_holders_of(struct match *m, const char *key);

#endif
