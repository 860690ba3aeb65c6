/* The entries of the row index (row_index.h): which rows of a table contain a text.
 *
 *   'x' generation 'r' u64 term, components     empty
 *   'x' generation 's' u64 term, components     u64 slots
 *
 * A text has no entry as a row's first key, because the table is sorted by that. For the keys of a
 * time series, whose first key is a whole quarter-hour, 64 rows share an 's' entry: it has the time
 * of the first, and a bit for each row that exists. So meter readings cost few writes. */
#ifndef LEDGER_ROW_ENTRIES_H
#define LEDGER_ROW_ENTRIES_H

#include "base/map.h"
#include "ledger/ledger.h"
#include "rules/host/row_texts.h"

#define ROW_INDEX_KEY "x" /* of FAMILY_LOCAL: the marker. All keys from it on are the index's */

enum row_entry_kind { ROW_ENTRY_PLAIN = 'r', ROW_ENTRY_SERIES = 's' };

enum {
    ROW_ENTRY_HEAD_SIZE = 3 + 8,
    SERIES_SLOT_S = 900,
    SERIES_SLOTS = 64,
};

/* Sets *ret to what all entries of a text in a table begin with. */
void row_entry_head(uint8_t generation, enum row_entry_kind kind, uint64_t term, struct buf *ret);

/* The text is as canonical JSON writes it, without its quotes. */
uint64_t row_entry_term(const struct row_shape *table, struct bytes text);

/* Whether rows with this text as their first key are found without an entry. */
bool row_entry_is_implied(const struct row_shape *table, struct bytes text);

/* The seconds of a stored timestamp, rounded down to the first slot of their entry. */
uint64_t row_series_start(uint64_t stored_seconds);

/* Finds the table that a key or prefix begins with, in the contract's newest version. Returns false
 * if there is none. */
bool row_shape_find(const struct ledger *l, struct bytes key, struct row_shape *ret);

/* Turns changed rows into changed entries. Rows must come in key order, each at most once. */
struct row_entries {
    const struct ledger *ledger;
    struct kv_batch *batch;
    uint8_t generations[2]; /* to write; 0: none */
    struct row_shape table; /* of the last row */
    uint64_t series_start;
    struct map series; /* components after the time to struct slot_changes, of one start */
    struct arena series_arena, scratch;
    struct buf texts[2], terms[2]; /* before and after */
    struct buf row_key, entry, value;
};

void row_entries_begin(struct row_entries *x, const struct ledger *l, struct kv_batch *batch,
                       const uint8_t generations[2]);

/* Advances to a row. Returns true if row_entries_change needs the row's previous value. */
bool row_entries_reach(struct row_entries *x, struct bytes key);

/* Updates the entries of the row that was reached. `before` is NULL for a new row, and `after` for
 * a deleted one. */
void row_entries_change(struct row_entries *x, struct bytes key, const struct bytes *before,
                        const struct bytes *after);

/* Completes the batch. Commit it before the next begin. */
void row_entries_end(struct row_entries *x);

#endif
