/* Explains the payer's bank balance from the funders' totals and her own accounts. She reads no
 * claims, so this is how she learns that an amount has been charged to nobody. */
#ifndef APPS_CARE_REPORT_RECONCILE_H
#define APPS_CARE_REPORT_RECONCILE_H

#include "apps/care/report/books.h"

/* These add up to the bank balance. */
enum bank_part {
    PART_FUNDERS,    /* their advances, less all that they were charged */
    PART_OFFICE,     /* funding that is nobody's, the treasury and fees */
    PART_TO_PAY,     /* credit, and transfers under way */
    PART_OWN_MONEY,  /* of holders */
    PART_TO_COLLECT, /* recoveries and arrears */
    PART_LOST,       /* write-offs that no funder bears */
    PART_SET_OFF,    /* booked by only one of two contracts */
    PART_UNCHARGED,  /* the rest; zero if the books reconcile */
    PART_COUNT
};

struct reconciliation {
    int64_t bank_cents, parts[PART_COUNT];
    json_t *unassigned; /* owned: the funding entries without a funder */
};

/* As of now, from books that were read as the payer. The caller frees `unassigned`, also after a
 * failure. Fails with DENIED, TIMEOUT or INVALID. */
err reconcile_read(const struct funder_books *b, struct reconciliation *ret) ERR_MUST_USE;

/* Whether the lines are the payer's own losses, and not a funder's. */
bool reconcile_is_payers(const struct funder_books *b, const char *funder);

#endif
