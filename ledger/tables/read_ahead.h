/* Copies of short key ranges of one family, valid until the next commit to it.
 *
 * A seek in RocksDB costs as much as twenty steps, and a batch or a backlog of timers often scans
 * neighbouring prefixes: the instalments of one bill after another. So a scan copies a window of a
 * few pairs beyond its prefix, and a larger one if the preceding window was used to its end.
 * Lookups of neighbouring keys do the same. A window holds every stored pair of its range, so it
 * changes the cost of a read, never its result.
 * A database that cannot answer stops the process. */
#ifndef LEDGER_TABLES_READ_AHEAD_H
#define LEDGER_TABLES_READ_AHEAD_H

#include "base/tree.h"
#include "storage/kv.h"

struct read_ahead {
    struct kv *kv; /* not owned */
    size_t family;
    bool enabled; /* only if each commit clears it; otherwise scans use plain iterators */
    struct arena arena;
    struct tree windows; /* by lower bound */
    size_t misses;       /* lookups that no window answered */
    size_t open_scans;
};

void read_ahead_init(struct read_ahead *r, struct kv *kv, size_t family);
void read_ahead_done(struct read_ahead *r);
void read_ahead_clear(struct read_ahead *r);

/* Returns false if the caller must look the key up. Otherwise *ret is its value, or NULL if it has
 * none; valid until the next lookup. */
bool read_ahead_get(struct read_ahead *r, struct bytes key, const struct bytes **ret);

/* The caller sets the first three fields, and zeroes the others. */
struct ahead_scan {
    struct read_ahead *source;
    struct bytes prefix, from;
    struct ahead_window *window;
    size_t at;
    struct kv_iter *rest; /* where no window could be read */
};

/* The next pair with the prefix, valid until the next call. */
bool ahead_scan_next(struct ahead_scan *s, struct bytes *ret_key, struct bytes *ret_value);
void ahead_scan_close(struct ahead_scan *s);

#endif
