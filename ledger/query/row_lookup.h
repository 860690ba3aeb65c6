/* Searches the row index (ledger/state/row_index.h), as of the last finished block. */
#ifndef LEDGER_ROW_LOOKUP_H
#define LEDGER_ROW_LOOKUP_H

#include "ledger/ledger.h"
#include "storage/kv.h"

/* The first matches in order, without duplicates. Each search merges its own into them. */
struct index_matches {
    struct bytes *keys; /* room for `limit`; stored row keys, or positions as u64 */
    size_t count, limit;
    struct arena *arena;
};

enum index_merge { INDEX_MERGED, INDEX_BEYOND, INDEX_NO_ROOM };

/* Copies the key into the arena, unless `limit` others come before it. */
enum index_merge index_matches_add(struct index_matches *m, struct bytes key, bool reverse);

/* Whether there is an index to search. */
bool row_lookup_ready(const struct ledger *l);

/* Finds the rows in the range that have the text in a key or field. The table is given by its key
 * prefix, and the text as canonical JSON writes it, without quotes. An empty bound means no limit.
 * An adopted index may name rows that do not exist. Returns false if the state cannot be read or
 * the arena is full. */
bool row_lookup(const struct ledger *l, struct bytes table, struct bytes text,
                const struct kv_range *range, struct index_matches *matches);

#endif
