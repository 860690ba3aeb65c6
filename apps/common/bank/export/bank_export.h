/* Records bank orders for the amounts due under a contract, and writes their SEPA files. */
#ifndef APPS_COMMON_BANK_EXPORT_BANK_EXPORT_H
#define APPS_COMMON_BANK_EXPORT_BANK_EXPORT_H

#include "apps/common/bank/export/bank_outdated.h"
#include "apps/common/bank/tables/bank_tables.h"
#include "apps/formats/bank/pain.h"
#include "cli/common/option_values.h"

struct bank_export_options {
    const char *folder;           /* for the files */
    const char *only;             /* "collect" or "pay"; NULL: both */
    const char *text;             /* remittance text; NULL: the contract's name */
    const char *batch;            /* order nothing, and write only its file; `due` is ignored */
    struct option_values except;  /* parties to skip */
    struct option_values release; /* parties to order for despite a hold */
    struct option_values with;    /* related contracts; none: all with the same signer */
    err (*find_outdated)(struct law *law, struct bank_outdated *ret); /* or NULL */
    enum pain_edition edition;
    int32_t due, today;
    bool has_edition;  /* otherwise `batch` keeps the one with which it was ordered or issued */
    bool orders_only;  /* write no files */
    bool without_list; /* with `proposes`: nobody is left out for her account */
    bool is_large;     /* with `without_list`: see bank_proposal.h */
    bool proposes;     /* order nothing, and fill the report's `proposals`; `due` is ignored */
    bool reprint;      /* only copy executed files */
    bool dry;          /* record no orders */
    bool writes;       /* write the files of recorded orders, and that of --unsigned */
    bool json;         /* the command's output is JSON */
};

struct bank_export_report {
    json_t *batches;   /* written, or planned by a dry run */
    json_t *left;      /* due but not ordered, with the reason */
    json_t *set_off;   /* credit that is set off against debts: [{who, amount, with_order}] */
    json_t *open;      /* ordered earlier and on no statement yet */
    json_t *related;   /* names of the contracts whose holds apply too */
    json_t *copies;    /* paths of reprinted files */
    json_t *proposals; /* by way; see bank_proposal.h */
    json_t *uncovered; /* NULL unless the transfers exceed the money received */
    json_t *recovery;  /* NULL unless the ledger was recovered recently */
    const char *previous_account; /* NULL unless the contract's own IBAN has changed */
    int code;                     /* the exit code: an order may be refused, or a file blocked */
};

/* The caller frees *ret, also on failure. The error message is in tables->session.why. */
err bank_export_run(struct bank_tables *tables, const struct bank_export_options *options,
                    struct bank_export_report *ret) ERR_MUST_USE;

void bank_export_report_done(struct bank_export_report *report);

/* ---- trials of bank_order ---- */

#define BANK_TRIAL_BATCH "trial"

/* DENIED if the contract would refuse it. */
err bank_export_check_trial(struct bank_tables *b, const struct rules_out *out) ERR_MUST_USE;

/* The order that a tried event has written with this change; `who` is NULL if the change is none.
 * Its texts live in b's arena, and `a` is for scratch. INVALID. */
err bank_export_tried_item(struct bank_tables *b, const struct rules_row_change *c, struct arena *a,
                           struct match_order *ret) ERR_MUST_USE;

#endif
