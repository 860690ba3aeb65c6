/* What a party owes or gets, when and how (docs/reference/dues.md). Pages and documents show this
 * answer, and compute none of their own.
 *
 *   dues_account.c or dues_bills.c: amounts and due dates \
 *   dues_bank.c: her orders, and what an export would do  /  dues_plan.c: the payments
 *
 * Amounts are cents, and positive if she owes them. Reasons of failures are in the session's `why`.
 */
#ifndef APPS_COMMON_DUES_DUES_H
#define APPS_COMMON_DUES_DUES_H

#include "apps/common/archive/archive.h"
#include "apps/common/directory/issuer_list.h"
#include "apps/formats/document/payment.h"

/* A tax bill, or a party's account. */
struct dues_case {
    const char *id;
    const char *reference;    /* for a transfer */
    struct payment *payments; /* orders first; they add up to `open` */
    size_t count;
    int64_t open, overdue;
    int32_t
        last_issued; /* of an account: the day of her newest invoice or credit note, or NO_DAY */
};

struct dues_cases {
    struct dues_case *list;
    size_t count;
};

/* Whether the party must transfer some of it because a direct debit would come too late. */
bool dues_replaces_debit(const struct dues_case *c);

/* What it points to outlives the dues. */
struct dues_request {
    struct archive *archive; /* also gives the contract, its folder and the issuer */
    const struct issuer_list *list;
    const char *directory; /* see folder_open; it has the issuer's other contracts */
    const char *only;      /* the only party that will be asked for; NULL: any */
    int32_t today;
    bool paused;
};

struct dues;

/* Reads nothing yet. */
struct dues *dues_new(const struct dues_request *request);

/* Accepts NULL. */
void dues_free(struct dues *d);

/* Whether the contract has bank orders. Only then may the following be called. */
bool dues_supports(const struct law *law);

/* The results are in the arena. Fails with DENIED if the profile may not read the party's accounts.
 * Can also fail with TIMEOUT. */
err dues_of_party(struct dues *d, const char *party, struct arena *a,
                  struct dues_cases *ret) ERR_MUST_USE;

enum { DUES_UNKNOWN_DAY = INT32_MAX }; /* of the end of a wait */

/* What an export would do with a party's amount. */
struct dues_means {
    enum payment_method method;
    enum payment_reason reason;
    int32_t not_before; /* an earlier day cannot be promised; NO_DAY: any can */
    int32_t failed_day; /* of her last direct debit, if that came back and is unpaid; or NO_DAY */
    const char *return_code; /* of that debit, or of the hold; may be NULL */
};

/* Whether no direct debit that is ordered from now on can meet that due date. */
bool dues_debit_is_too_late(int32_t due, const struct dues_means *means, int32_t today);

/* For a debt that would be debited on that day. */
err dues_means_of_debt(struct dues *d, const char *party, int32_t day,
                       struct dues_means *ret) ERR_MUST_USE;

/* Only the open orders of one of the party's bills or accounts. This needs no reads specific to the
 * party. */
err dues_of_orders(struct dues *d, const char *party, const char *id, struct arena *a,
                   struct dues_case *ret) ERR_MUST_USE;

/* The day of that bill's last direct debit; NO_DAY if it has failed, or there is none. It needs no
 * reads specific to the party either. */
err dues_last_debit(struct dues *d, const char *party, const char *id, int32_t *ret) ERR_MUST_USE;

/* ---- for a caller that reads many tax bills at once ---- */

struct dues_instalment {
    struct dues_instalment *next;
    int64_t no, amount;
    int32_t due;
    int32_t pay_by;   /* the last day without a penalty; NO_DAY unless it was reminded */
    int32_t returned; /* when a payment that was in time for it last came back, or NO_DAY */
};

struct dues_bill {
    const char *id, *payer;
    int64_t being_debited;
    int64_t written_off; /* the part of `open` that is not collected */
    bool is_waived;      /* nothing of `open` is claimed, so it withholds no credit */
    struct dues_instalment *instalments;
    /* Payments that were booked on it by mistake, and taken off on the latest such day. */
    int64_t moved;
    int32_t moved_on, replace_by; /* only with `moved` */
    /* Set by dues_read_balances. */
    int64_t open, fees_open, penalties_open; /* the first includes the others */
    int64_t credit;                          /* of the payer */
};

struct table_row;

/* Each takes a row of that table. The instalments come first. */
struct dues_bill dues_bill_from_row(struct table_row *row, struct arena *a);
void dues_bill_add_instalment(struct dues_bill *bill, struct table_row *row, struct arena *a);
void dues_bill_add_dunning(struct dues_bill *bill, struct table_row *row);
void dues_bill_add_payment(struct dues_bill *bill, struct table_row *row);

enum { DUES_BILLS_PER_READ = 64 };

err dues_read_balances(const struct law *law, struct dues_bill *const *bills, size_t count,
                       bool local) ERR_MUST_USE;

/* What is unpaid and not ordered of the instalments up to that day, as in the contract's clause 20.
 */
int64_t dues_bill_fallen_due(const struct dues_bill *bill, int32_t day);

err dues_of_bill(struct dues *d, const struct dues_bill *bill, struct arena *a,
                 struct dues_case *ret) ERR_MUST_USE;

#endif
