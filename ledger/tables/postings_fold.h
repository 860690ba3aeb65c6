/* Compresses ("folds") a run of consecutive postings by omitting whatever follows from the earlier
 * ones. For an account that already occurs in the run, a posting stores only a back reference; the
 * account's name, balance, links and hash chain are derived on reading. A certificate of origin
 * then takes 5 bytes instead of 90, most of which are hashes that no compression shortens. The
 * format is in docs/reference/formats/storage.md, "Folded postings".
 *
 * Readers of the state see the values of postings.h, as in every layout. */
#ifndef LEDGER_TABLES_POSTINGS_FOLD_H
#define LEDGER_TABLES_POSTINGS_FOLD_H

#include "ledger/tables/postings.h"

/* Postings that wait to be stored together. The owner frees it with posting_run_done. */
struct posting_run {
    uint64_t first; /* number in the ledger */
    uint32_t count;
    uint64_t position, time_ns; /* of the last one */
    uint32_t ordinal;
    struct buf clause;
    struct buf shape, figures; /* what repeats, and what does not */
};

void posting_run_init(struct posting_run *run);

/* Accepts an all-zero struct. */
void posting_run_done(struct posting_run *run);

/* Adds posting `number` of the ledger, which must follow the last one. `before` has the states of
 * its accounts before the posting, the debited one first. Returns true if the run is full and must
 * be passed to posting_run_put. */
bool posting_run_add(struct posting_run *run, uint64_t number, const struct posting *p,
                     const struct account_state before[2]);

/* Adds the run to the batch, unless it is empty, and starts a new one. */
void posting_run_put(struct posting_run *run, struct kv_batch *batch, const struct kv *kv);

/* The callbacks with which the store decodes a run. */
extern const struct kv_folding POSTINGS_FOLDING;

#endif
