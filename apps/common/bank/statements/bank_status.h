/* The rejected orders of an import: those of its status reports, and those that are still open or
 * booked although an earlier report has rejected them. */
#ifndef APPS_COMMON_BANK_STATEMENTS_BANK_STATUS_H
#define APPS_COMMON_BANK_STATEMENTS_BANK_STATUS_H

#include "apps/common/bank/statements/bank_account.h"
#include "apps/formats/bank/status_match.h"

struct bank_status {
    struct bank_account *account;
    const struct match *match;
    struct status_match reports;
    /* For each order; in the account's arena. */
    bool *was_open;                          /* and rejected */
    const struct bank_tables_event **events; /* its withdrawal, or NULL */
    size_t event_count;                      /* set by bank_status_apply */
};

/* Applies the reports of a->camt to its orders, before match_run. A rejected order that is open
 * counts as withdrawn from then on, even if another party must withdraw it. */
void bank_status_apply(struct bank_account *a, struct match *m, struct bank_status *ret);

/* Keeps the rejections and acceptances in the directory; warns if it cannot. */
void bank_status_store(const struct bank_status *s);

/* Fills `ret` with the `event_count` withdrawals. It must outlive s. */
void bank_status_withdrawals(struct bank_status *s, struct bank_tables_event *ret);

/* Adds `reports`, `rejections` and `notes` to an import's report, after match_run. False if its
 * files, or with `everything` any rejection, need somebody to act. */
bool bank_status_report(const struct bank_status *s, bool everything, json_t *report);

/* Prints those keys for people. */
void bank_status_print(const json_t *report);

/* Accepts an all-zero struct. */
void bank_status_done(struct bank_status *s);

#endif
