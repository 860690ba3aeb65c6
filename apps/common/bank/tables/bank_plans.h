/* The accounts that the signer of a batch was shown, kept until its file is issued.
 *
 * A bank_order names no account, and the file may be written later: after a page has signed, or
 * after a crash. A plan is stored before the order can be signed, and its accounts never change.
 * Other accounts need another batch name, so signing the name approves the accounts. */
#ifndef APPS_COMMON_BANK_TABLES_BANK_PLANS_H
#define APPS_COMMON_BANK_TABLES_BANK_PLANS_H

#include "apps/common/bank/tables/bank_tables.h"
#include "apps/formats/bank/pain.h"

struct bank_plans {
    /* {BATCH: {due, owner, own: FINGERPRINT, accounts: {PARTY: FINGERPRINT}, edition?, text?}} */
    json_t *batches;
    bool modified;
};

enum bank_plan_match { BANK_PLAN_NONE, BANK_PLAN_SAME, BANK_PLAN_DIFFERS };

/* Needs the orders. Leaves out plans that were not signed by their due date. CORRUPT. */
err bank_plans_read(struct bank_tables *b, int32_t today, struct bank_plans *ret) ERR_MUST_USE;

/* Compares one of the list's accounts, which may be the contract's own, with a batch's plan. */
enum bank_plan_match bank_plans_compare(const struct bank_plans *plans, const struct bank_tables *b,
                                        const char *batch, const struct sepa_holder *account);

/* False, and nothing changes, if the batch's name is planned with other accounts. */
bool bank_plans_add(struct bank_plans *plans, struct bank_tables *b,
                    const struct bank_tables_batch *batch, const struct match_order *orders);

struct bank_plan_format {
    enum pain_edition edition;
    const char *text; /* NULL: the default */
};

/* The last preview of a name decides. Does nothing for a batch without a plan. */
void bank_plans_set_format(struct bank_plans *plans, const char *batch,
                           struct bank_plan_format format);

/* The defaults for a batch without a plan. The text is in the arena. */
struct bank_plan_format bank_plans_format(const struct bank_plans *plans, struct bank_tables *b,
                                          const char *batch);

bool bank_plans_has(const struct bank_plans *plans, const char *batch);

void bank_plans_remove(struct bank_plans *plans, const char *batch);

/* The folder must have been locked since before bank_plans_read. IO. */
err bank_plans_store(struct bank_plans *plans, struct bank_tables *b) ERR_MUST_USE;

/* Accepts an all-zero struct. */
void bank_plans_done(struct bank_plans *plans);

#endif
