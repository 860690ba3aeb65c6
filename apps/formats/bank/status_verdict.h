/* Decides which rejections stand, from all that the bank has said of an order in this import and
 * in earlier ones. Only the bank's own times count, so reports may arrive in any order.
 *
 * A file may be accepted and then rejected. But an acceptance that is not older than a rejection
 * contradicts it, as when the file was uploaded again:
 *
 *   a rejection of   is contradicted by
 *   the file         an acceptance of the file or the line, or an earlier rejection as a duplicate
 *   one line         an acceptance of that line
 *
 * An acceptance as settled, or without a time, is later than everything. */
#ifndef APPS_FORMATS_BANK_STATUS_VERDICT_H
#define APPS_FORMATS_BANK_STATUS_VERDICT_H

#include "apps/formats/bank/status_match.h"

enum status_claim_kind { CLAIM_ACCEPTED, CLAIM_REJECTED, CLAIM_DUPLICATE };

/* What one item of a report says of one order. */
struct status_claim {
    enum status_claim_kind kind;
    struct match_order *order;
    const struct status_item *item;
    const char *code; /* of a rejection or duplicate */
    int64_t created_ms;
    bool of_file; /* it says the same of all orders of the file */
};

/* Sorts the claims, sets `reports` and `rejection` of their orders, and adds to `result`. */
void status_verdict(struct status_claim *claims, size_t claim_count, struct match_order *orders,
                    size_t order_count, struct status_match *result);

void status_add_note(struct status_match *result, struct status_note note);

/* Adds the advice to ask the bank. */
const char *status_question(struct status_match *result, const char *cause);

#endif
