/* The row index: from a text to the rows that contain it (docs/internals/adr/0030-row-index.md).
 *
 * Each block's batch changes the entries (row_entries.h) together with the rows, so the index is
 * never behind. It lies in FAMILY_LOCAL: in every snapshot and backup, but in no digest.
 *
 *   'x'    u8 format, 32 block hash, u8 served generation, u8 built generation, next row's key
 *
 * A marker that names another block than the head shows that blocks were applied without the
 * index. A build fills a new generation from the rows, in steps, while blocks change both. It then
 * takes the place of the served one, if there is one. Use this module only on the event loop. */
#ifndef LEDGER_ROW_INDEX_H
#define LEDGER_ROW_INDEX_H

#include "base/buf.h"
#include "ledger/ledger.h"
#include "storage/kv.h"

struct row_index {
    uint8_t served, built; /* generations: 1 or 2; 0: none */
    bool is_stored;        /* there is a marker, valid or not */
    struct buf next_row;   /* of the build */
};

/* The values are those of a metric. */
enum row_index_phase {
    ROW_INDEX_OFF,
    ROW_INDEX_BUILDING, /* it cannot be searched yet */
    ROW_INDEX_ADOPTED,  /* another node's is searched, while this node builds its own */
    ROW_INDEX_OWN,
};

enum row_index_phase row_index_phase(const struct ledger *l);

/* Whether row_index_build has work to do. */
bool row_index_is_building(const struct ledger *l);

/* An opened ledger maintains the index that it finds. These begin to build a missing one, or delete
 * it. Errors are those of kv_commit. */
err row_index_enable(struct ledger *l, struct errtext *reterr) ERR_MUST_USE;
err row_index_disable(struct ledger *l, struct errtext *reterr) ERR_MUST_USE;

/* Indexes the next rows, in about a millisecond, and commits. Also while a block is being
 * applied. After an error the ledger must be closed. */
err row_index_build(struct ledger *l, struct errtext *reterr) ERR_MUST_USE;

/* ---- for the ledger ---- */

err row_index_load(struct ledger *l, struct errtext *reterr) ERR_MUST_USE;

/* Adds the changes of the block to its batch. Call it before rows_write. */
void row_index_write(struct ledger *l);

/* For a state from another node: adds to the batch what makes its index an adopted one. */
err row_index_adopt(struct kv *kv, struct kv_batch *batch, struct errtext *reterr) ERR_MUST_USE;

#endif
