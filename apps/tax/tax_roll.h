/* The bills of a contract made from the template `tax`, as far as the profile may read them.
 * Units are those of apps/energy/bill/bill.h. */
#ifndef APPS_TAX_TAX_ROLL_H
#define APPS_TAX_TAX_ROLL_H

#include "apps/common/letters/letters.h"
#include "apps/tax/tax_texts.h"

/* A correction of the tax, with its supplements, or else of a waiver. */
struct tax_correction {
    struct tax_correction *next;
    bool of_tax;
    int32_t day;
    const struct tax_text *reason;
    int64_t before, after;
    int64_t base, allowance, rate, relief; /* only with of_tax */
    const char *supplement;                /* the bill of an increase, or NULL */
};

/* Days and texts that the ledger does not have are NO_DAY and NULL. */
struct tax_bill {
    struct tax_bill *next;
    struct dues_bill debt;
    const char *kind;
    int64_t year, amount, relieved;
    int64_t fees, penalties; /* charged, whether paid or not */
    int64_t received;        /* for this bill, with what it did not need; 0: unknown */
    bool has_payments;       /* the contract has kept them from the first */
    int32_t issued, object_by, base_day;
    int64_t base, allowance, rate; /* only with base_day */
    const char *object;
    const char *supplements;
    const struct tax_text *reason;
    struct tax_correction *corrections;  /* for a supplement, those of its bill since its issue */
    struct tax_bill *earlier_supplement; /* that a correction of the same bill issued */
    int32_t objected, answered;
    bool upheld;
    const struct tax_text *answer;
};

/* Calls `write` for each bill of l->selection, ordered by number as `letter list-waiting` does:
 * all, "YEAR", "bill:NUMBER", or
 * a "DATE" since which it was issued or corrected. With `reminded`, only for bills that have a
 * reminder, and DATE is compared with the reminder's. INVALID, NOT_FOUND, DENIED, TIMEOUT. */
err tax_roll_each(struct letters *l, bool reminded,
                  err (*write)(struct letters *l, const struct tax_bill *b)) ERR_MUST_USE;

#endif
