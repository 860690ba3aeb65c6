/* The file data/purged records when this node's disk became free of all data erased up to a height.
 * data/pruned does the same for pruned history, which may stay in backups.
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

/* *ret is empty if the file is missing, and on failure. Fails with CORRUPT, UNSUPPORTED, LIMIT or
 * IO. */
err purged_read(const struct fileops *files, const char *data, const char *file, struct purged *ret,
                struct errtext *reterr) ERR_MUST_USE;

/* Durably adds an entry, whose height must be the greatest. Fails with FULL or IO, and then the
 * list is unchanged. */
err purged_add(const struct fileops *files, const char *data, struct purged *p, struct purged_at at,
               struct errtext *reterr) ERR_MUST_USE;

/* Returns the greatest height, or 0 if the list is empty. */
uint64_t purged_height(const struct purged *p);

/* Returns the Unix time since which the data erased at that height is gone, or 0 if it is not. */
uint64_t purged_since(const struct purged *p, uint64_t height);

#endif
