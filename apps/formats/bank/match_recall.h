/* Restores what the ledger knows of a return or a rejected order, before its share is undone.
 *
 * The details of an assigned line are usually gone. Without them it would then wait as nobody's,
 * and a debtor's objection would be forgotten. */
#ifndef APPS_FORMATS_BANK_MATCH_RECALL_H
#define APPS_FORMATS_BANK_MATCH_RECALL_H

#include "apps/formats/bank/shares.h"

/* Gives the item and its line a payment, if the item has none and is assigned as one of those. */
void match_recall(struct match *m, struct match_item *item);

#endif
