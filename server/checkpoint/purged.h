/* data/purged: when this node's disk was free of all that the ledger had erased up to a height.
 * data/pruned says the same of pruned history, which unlike an erasure leaves backups alone.
 *
 *   u8 version | ascending { u64 height, u64 Unix seconds } | u32 CRC-32C
 *
 * Any thread, one at a time. */
#ifndef SERVER_CHECKPOINT_PURGED_H
#define SERVER_CHECKPOINT_PURGED_H

#include "base/err.h"
#include "storage/fileops.h"

#define PURGED_FILE "purged"
#define PRUNED_FILE "pruned"

struct purged {
    const char *file; /* one of these */
    struct purged_at {
        uint64_t height, time_s;
    } *list; /* owned: free() */
    size_t count;
};

/* Empty if there is no such file, and on failure. CORRUPT, UNSUPPORTED, LIMIT, IO. */
err purged_read(const struct fileops *files, const char *data, const char *file, struct purged *ret,
                struct errtext *reterr) ERR_MUST_USE;

/* Adds one above all, durably; unchanged on failure. FULL, IO. */
err purged_add(const struct fileops *files, const char *data, struct purged *p, struct purged_at at,
               struct errtext *reterr) ERR_MUST_USE;

/* The greatest height; 0: none. */
uint64_t purged_height(const struct purged *p);

/* Since when what was erased at that height is gone; 0: it is not. */
uint64_t purged_since(const struct purged *p, uint64_t height);

#endif
