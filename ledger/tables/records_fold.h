/* Stored records that follow each other, folded: the amounts are taken out of their texts and kept
 * as numbers beside them. What is left of a quarter-hour's effects is nearly what was left of the
 * one before, so Zstandard makes little more than half of it, in a third of the time. The octets
 * are in docs/reference/formats/storage.md, "Folded records".
 *
 * Readers of the state see the values of record.h, as in every layout. */
#ifndef LEDGER_TABLES_RECORDS_FOLD_H
#define LEDGER_TABLES_RECORDS_FOLD_H

#include "storage/kv.h"

/* Records that wait to be stored together. The owner ends with record_run_done. */
struct record_run {
    uint64_t first; /* position */
    uint32_t count;
    struct buf sizes, texts, amounts;
};

void record_run_init(struct record_run *run);

/* Accepts an all-zero struct. */
void record_run_done(struct record_run *run);

/* False: what waits has to be put before a value of this size. */
bool record_run_takes(const struct record_run *run, size_t size);

/* Adds the value, which may be any octets but none, of the position that follows the last one. */
void record_run_add(struct record_run *run, uint64_t position, struct bytes value);

/* Adds what waits to the batch, if anything does; the next run begins empty. */
void record_run_put(struct record_run *run, struct kv_batch *batch, const struct kv *kv);

/* How the store reads them. */
extern const struct kv_folding RECORDS_FOLDING;

#endif
