/* Compresses ("folds") a run of consecutive records by moving the amounts out of their texts into a
 * list of numbers. The remaining text of one quarter-hour's effects is nearly that of the previous
 * one, so Zstandard's output is little more than half as large, and takes a third of the time. The
 * format is in docs/reference/formats/storage.md, "Folded records".
 *
 * Readers of the state see the values of record.h, as in every layout. */
#ifndef LEDGER_TABLES_RECORDS_FOLD_H
#define LEDGER_TABLES_RECORDS_FOLD_H

#include "storage/kv.h"

/* Records that wait to be stored together. The owner frees it with record_run_done. */
struct record_run {
    uint64_t first; /* position */
    uint32_t count;
    struct buf sizes, texts, amounts;
};

void record_run_init(struct record_run *run);

/* Accepts an all-zero struct. */
void record_run_done(struct record_run *run);

/* Returns false if the run must be passed to record_run_put before a value of this size is
 * added. */
bool record_run_takes(const struct record_run *run, size_t size);

/* Adds a value, which must not be empty, at the position that follows the last one. */
void record_run_add(struct record_run *run, uint64_t position, struct bytes value);

/* Adds the run to the batch, unless it is empty, and starts a new one. */
void record_run_put(struct record_run *run, struct kv_batch *batch, const struct kv *kv);

/* The callbacks with which the store decodes a run. */
extern const struct kv_folding RECORDS_FOLDING;

#endif
