/* The state of one export, private to bank_export*.c. */
#ifndef APPS_COMMON_BANK_EXPORT_BANK_EXPORT_RUN_H
#define APPS_COMMON_BANK_EXPORT_BANK_EXPORT_RUN_H

#include "apps/common/bank/export/bank_doubts.h"
#include "apps/common/bank/export/bank_export.h"
#include "apps/common/bank/export/bank_recoveries.h"
#include "apps/common/bank/orders/bank_history.h"
#include "apps/common/bank/statements/bank_related.h"
#include "apps/common/bank/tables/bank_invoices.h"
#include "apps/common/bank/tables/bank_obstacle.h"
#include "apps/formats/text/name_list.h"

struct bank_export {
    struct bank_tables *tables;
    struct bank_export_options *options; /* a copy: `batch` and `proposes` set the day in it */
    struct bank_export_report *report;
    struct state_cache *mirror;
    struct archive archive;
    struct bank_history history;
    struct bank_related *related;
    struct bank_recoveries *recoveries;
    struct bank_doubts doubts;
    struct bank_plans plans;
    struct bank_invoices invoices;
    bool keeps_plans; /* the folder is locked for this run */
    size_t list_max;  /* of one bank_order */
    uint32_t serial;  /* of the last batch that was named */
    bool warned_of_address;
    struct name_list old_mandates;      /* their holders */
    struct name_list untraced_mandates; /* likewise; their amendments may be missing */
    struct name_list unbooked_receipts; /* the references of waiting lines that came in */
    struct match_order *owed;           /* owned; for the current direction */
    size_t owed_count;
    size_t later_count; /* the debits of later days, which it lacks */
    int64_t later_cents;
    bool keeps_later; /* in `owed`, while a proposal looks for its day */
    json_t *fresh;    /* names of the batches of this run */
    json_t *lost;     /* names of archived batches that the ledger lost in a recovery */
    json_t *set_offs; /* cents by party, as the trials have found them */
    json_t *returned; /* days by tax bill; see bank_read_recent_returns */
    json_t *revived;  /* by `who`: the id of a withdrawn order that the bank may execute */
};

static inline const char *bank_way(bool collects)
{
    return collects ? "collect" : "pay";
}

/* ---- bank_export.c ---- */

bool bank_export_wants(const struct bank_export *x, bool collects);

/* Whether an option names the order's party or account holder. */
bool bank_export_names(const struct option_values *names, const struct match_order *order);

/* What the names of all batches of that way and due date begin with. */
const char *bank_export_name_prefix(const struct bank_export *x, bool collects);

/* Fills `owed` with what would be ordered in that planned batch, and reports the rest as left. */
err bank_export_find_owed(struct bank_export *x,
                          const struct bank_tables_batch *batch) ERR_MUST_USE;

/* Takes the debits that were announced for a later day out of `owed`. */
void bank_export_drop_later(struct bank_export *x, bool collects);

/* New arguments of bank_order; they take the reference to `whom`. */
json_t *bank_export_order_arguments(struct bank_export *x, const char *name, bool collects,
                                    json_t *whom);

/* ---- bank_export_trial.c ---- */

/* Tries an event of b's contract. Takes the reference to `args`. *ret lives in the arena. */
err bank_export_try(struct bank_tables *b, struct state_cache *mirror,
                    struct bank_tables_event event, struct arena *a,
                    struct rules_out *ret) ERR_MUST_USE;

/* Fills `owed` for one direction, and notes what the contract lets wait or sets off. */
err bank_export_try_all(struct bank_export *x, bool collects) ERR_MUST_USE;

/* ---- bank_set_off.c ---- */

void bank_set_off_note(struct bank_export *x, const char *who, int64_t cents);

/* Reports the set-offs, and appends events for the parties that the first *count, which are
 * bank_order, leave out. There must be room for one in every `list_max` known parties. */
void bank_set_off_plan(struct bank_export *x, struct bank_tables_event *events, size_t *count);

/* Takes the set-offs of these parties out of the report, because their event was rejected. */
void bank_set_off_unreport(struct bank_export *x, const json_t *whom);

/* Where `who` is a bill, it is the debt. Adds the payer to the report's set-offs, and no longer
 * reports as withheld what they take of her credit. */
err bank_set_off_follow_payers(struct bank_export *x) ERR_MUST_USE;

/* ---- bank_lowered.c ---- */

/* Adds the transfers in `owed` that hold money which officers have found too much to the doubts. */
err bank_lowered_find(const struct bank_export *x) ERR_MUST_USE;

/* Warns of such open transfers in batches that were ordered earlier, and are given again. */
err bank_lowered_warn_ordered(const struct bank_export *x) ERR_MUST_USE;

/* ---- bank_export_obstacles.c ---- */

/* Fills `unbooked_receipts` and the doubts about waiting lines and gaps, from this and the related
 * contracts. Warns of the open transfers that may pay again. DENIED, CORRUPT. */
err bank_export_find_waiting(struct bank_export *x) ERR_MUST_USE;

/* Finds what prevents a new order: the options, the people list or the holder's earlier orders.
 * Call bank_history_load_older for the holder first. */
err bank_export_find_obstacle(struct bank_export *x, const struct bank_tables_batch *batch,
                              const struct match_order *order,
                              struct bank_obstacle *ret) ERR_MUST_USE;

/* Warns of the mandates that were used although only another system can know if they are alive. */
void bank_export_warn_old_mandates(const struct bank_export *x);

/* ---- bank_export_report.c ---- */

/* Reports an amount that is due and not ordered. */
void bank_export_leave(struct bank_export *x, const char *who, bool collects, int64_t cents,
                       struct bank_obstacle obstacle);

/* Appends a batch's open orders to `list`, with the accounts of `file` if that was found.
 * A planned batch has no file. */
err bank_export_describe(struct bank_export *x, const struct bank_tables_batch *batch,
                         const struct match_order *orders, const struct bank_file *file,
                         json_t *list) ERR_MUST_USE;

void bank_export_warn_address(struct bank_export *x, const struct match_order *order,
                              bool collects);

/* Warns of changed accounts, holds and early uploads in the report's batches. */
void bank_export_warn_accounts(const struct bank_export *x);

/* ---- bank_export_files.c ---- */

/* Writes the files of the recorded batches with this due date, and reports the others. With the
 * option `batch`, only writes that one. */
err bank_export_files(struct bank_export *x) ERR_MUST_USE;

/* Copies the archived originals with this due date that the bank has executed. */
err bank_export_reprint(struct bank_export *x) ERR_MUST_USE;

#endif
