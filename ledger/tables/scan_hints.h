/* Remembers where recently scanned key prefixes have their first stored key.
 *
 * RocksDB keeps a deleted key as a tombstone until compaction, and an iterator steps over each one.
 * A prefix that is used as a queue, such as the waiting timers, collects tombstones at its front,
 * so draining it with scans from the start of the prefix takes quadratic time.
 *
 * Invariant: the database has no key with a hint's prefix below the hint's start. Hints therefore
 * change the cost of a scan and never its result. All zero is empty; a copy is valid for the same
 * database until the next commit. */
#ifndef LEDGER_TABLES_SCAN_HINTS_H
#define LEDGER_TABLES_SCAN_HINTS_H

#include "base/tree.h"

enum {
    SCAN_HINTS = 16,
    SCAN_HINT_BYTES = 254, /* a longer key is cut, which leaves a lower bound */
};

struct scan_hints {
    struct scan_hint {
        uint8_t prefix_size; /* 0: unused */
        uint8_t start_size;  /* 0: no key has this prefix */
        uint8_t start[SCAN_HINT_BYTES];
    } slots[SCAN_HINTS];
    size_t oldest;
};

/* Sets *ret to the key at which a scan of the prefix may start; valid until the hints change.
 * Returns false if the database has no key with the prefix. */
bool scan_hints_start(const struct scan_hints *hints, struct bytes prefix, struct bytes *ret);

/* Records the first stored key that a scan of the prefix has found; empty if it found none. */
void scan_hints_record(struct scan_hints *hints, struct bytes prefix, struct bytes first);

/* Restores the invariant for a commit that stores the live keys of this tree. */
void scan_hints_commit(struct scan_hints *hints, const struct tree *written);

#endif
