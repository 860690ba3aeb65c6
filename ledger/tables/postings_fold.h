/* Postings that follow each other, folded: what the earlier ones of a run tell is left out of the
 * later ones. Of an account that the run has met, a posting keeps only where that was; its name,
 * balance, links and chain are derived when it is read. A certificate of origin then takes 5 octets
 * instead of 90, most of which are hashes that no compression shortens. The octets are in
 * docs/reference/formats/storage.md, "Folded postings".
 *
 * Readers of the state see the values of postings.h, as in every layout. */
#ifndef LEDGER_TABLES_POSTINGS_FOLD_H
#define LEDGER_TABLES_POSTINGS_FOLD_H

#include "ledger/tables/postings.h"

/* Postings that wait to be stored together. The owner ends with posting_run_done. */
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

/* Adds posting `number` of the ledger, which follows the last one. before: its accounts without it,
 * the debited one first. True: the run is full, and has to be put. */
bool posting_run_add(struct posting_run *run, uint64_t number, const struct posting *p,
                     const struct account_state before[2]);

/* Adds what waits to the batch, if anything does; the next run begins empty. */
void posting_run_put(struct posting_run *run, struct kv_batch *batch, const struct kv *kv);

/* How the store reads them. */
extern const struct kv_folding POSTINGS_FOLDING;

#endif
