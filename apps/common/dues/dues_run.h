/* The state of dues.h, private to this folder. */
#ifndef APPS_COMMON_DUES_DUES_RUN_H
#define APPS_COMMON_DUES_DUES_RUN_H

#include "apps/common/bank/statements/bank_related.h"
#include "apps/common/bank/tables/bank_invoices.h"
#include "apps/common/dues/dues_plan.h"

struct dues {
    struct dues_request request;
    struct bank_tables tables; /* borrows the connection, the contract, its folder and the list */
    struct sepa_holder own;
    /* Read when first needed. */
    struct archive bank_files;
    struct bank_history history;
    struct bank_related *related;
    struct bank_invoices invoices;
    struct state_cache *mirror;
};

/* ---- dues_bank.c ---- */

/* Appends the open orders for that account or bill. */
err dues_add_orders(struct dues *d, const char *holder, struct arena *a,
                    struct dues_case *c) ERR_MUST_USE;

err dues_find_last_debit(struct dues *d, const char *holder, const char *id,
                         int32_t *ret) ERR_MUST_USE;

err dues_find_means(struct dues *d, const char *party, bool collects, int32_t day,
                    struct dues_means *ret) ERR_MUST_USE;

/* Appends the payments for what the party owes, and for a credit that the contract would pay
 * out. */
err dues_add_debt(struct dues *d, const char *party, const struct dues_debt *debt, struct arena *a,
                  struct dues_case *c) ERR_MUST_USE;
err dues_add_payout(struct dues *d, const char *party, int64_t credit, struct arena *a,
                    struct dues_case *c) ERR_MUST_USE;

/* ---- dues_account.c ---- */

err dues_read_account(struct dues *d, const char *party, struct arena *a,
                      struct dues_cases *ret) ERR_MUST_USE;

/* ---- dues_bills.c ---- */

err dues_read_bills(struct dues *d, const char *payer, struct arena *a,
                    struct dues_cases *ret) ERR_MUST_USE;

err dues_plan_bill(struct dues *d, const struct dues_bill *bill, struct arena *a,
                   struct dues_case *ret) ERR_MUST_USE;

#endif
