/* Finds the parties whose order might move a wrong amount, or move it twice. The export leaves them
 * out with an error, and orders for the others. */
#ifndef APPS_COMMON_BANK_EXPORT_BANK_DOUBTS_H
#define APPS_COMMON_BANK_EXPORT_BANK_DOUBTS_H

#include "apps/common/bank/export/bank_outdated.h"
#include "apps/common/bank/tables/bank_obstacle.h"

struct bank_export;

struct bank_doubts {
    struct bank_outdated outdated;
    json_t *lost[2]; /* for transfers and debits, by `who`: her batch that a recovery has lost */
    json_t *waiting; /* by holder or `who`: a waiting line that names her */
    const char *anonymous_line; /* it waits, and may be anybody's; or NULL */
    int64_t gap;                /* between the statements, unless it is skipped */
    json_t *set_offs; /* by `who`: the cents of a set-off that waits for unbooked receipts */
    json_t *lowered;  /* by caregiver: the excess in her transfer, as "AMOUNT for claim ID" */
};

struct bank_doubts bank_doubts_new(void);
void bank_doubts_done(struct bank_doubts *d);

/* Notes the parties of an archived batch that the ledger lacks. CORRUPT. */
err bank_doubts_add_lost(struct bank_export *x, const char *batch) ERR_MUST_USE;

/* Whether this order records her lost batch again, because it has the same due date. */
bool bank_doubts_restores(const struct bank_export *x, const char *who, bool collects);

/* If waiting or missing receipts may repay the debt, notes that the set-off waits and returns
 * true. */
bool bank_doubts_defer_set_off(struct bank_export *x, const char *who, int64_t cents);

struct bank_obstacle bank_doubts_obstacle(struct bank_export *x, const struct match_order *order,
                                          bool collects);

/* Adds the waiting set-offs of those without an order to the report's `left`, and reports an error
 * for each cause that has left somebody out. */
void bank_doubts_report(struct bank_export *x);

#endif
