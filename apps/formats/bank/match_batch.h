/* One line for a whole batch, and the two lines of a rejected order (apps/formats/bank/match.h).
 *
 * A bank books a batch net, without its rejected orders, or gross, and then takes them back. The
 * credit and the take-back of such an order wait for each other, and are then both set aside. So
 * its debtor never appears to have paid. */
#ifndef APPS_FORMATS_BANK_MATCH_BATCH_H
#define APPS_FORMATS_BANK_MATCH_BATCH_H

#include "apps/formats/bank/batches.h"

/* Books the item as the batch, if its open orders and some rejected ones add up to it. With
 * `has_id`, it may also have the withdrawn ones. Otherwise returns false. */
bool match_take_batch(struct match *m, struct match_item *item, struct batch *b, bool has_id);

/* The only batch that is due within ten days and that the item fits, or NULL. */
struct batch *match_find_batch(struct match *m, const struct match_item *item);

/* Lets the item wait as the credit of that rejected order. */
void match_await_take_back(struct match *m, struct match_item *item, const struct match_order *o);

/* The same for some of the batch's rejected orders. False if none add up to it. */
bool match_await_take_backs(struct match *m, struct match_item *item, struct batch *b);

/* Must be called when the items that wait as credits are dropped. */
void match_forget_credits(struct match *m);

/* Sets the order's amount of the item aside, together with its credit. False if none waits. */
bool match_cancel_rejected(struct match *m, struct match_item *item, const struct match_order *o);

/* Whether a bank may book the order on that day without anybody being surprised. */
bool match_is_near_due(const struct match_order *o, int32_t day);

#endif
