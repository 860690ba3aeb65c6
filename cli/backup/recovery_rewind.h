/* Rebuilds the state of an earlier block, for a recovery that abandons the later ones.
 *
 *   genesis, or a source's signed snapshot --replay--> block N | abandoned blocks
 *
 * A state cannot be rolled back, so it is replayed. The best source defines the history; the others
 * supply snapshots, and blocks that it has pruned. Single-threaded. */
#ifndef CLI_BACKUP_RECOVERY_REWIND_H
#define CLI_BACKUP_RECOVERY_REWIND_H

#include "cli/backup/recovery_source.h"

struct recovery_rewind {
    const struct recovery_source *sources; /* open, and of one ledger */
    size_t count;
    const struct recovery_source *best; /* one of them */
    const char *scratch;
    bool from_snapshot;  /* prefer the latest signed snapshot to the genesis */
    struct bytes policy; /* for that snapshot; empty: the chain of trust */
    bool silent;         /* no progress on standard error */
};

enum recovery_limit { RECOVERY_BEFORE_TIME_NS, RECOVERY_BEFORE_RECORD };

/* The last block that is stamped before a time, or that ends before a record. INVALID, with the
 * possible heights: no source has it. IO, CORRUPT. */
err recovery_rewind_find(const struct recovery_rewind *r, enum recovery_limit kind, uint64_t limit,
                         uint64_t *ret_height, struct errtext *reterr) ERR_MUST_USE;

/* Opens the ledger as it was after that block into an all-zero struct, which the caller closes, on
 * failure too, before the sources. INVALID, with the possible heights: the sources cannot reproduce
 * it. CORRUPT: the replay contradicts them. IO, FULL. */
err recovery_rewind(const struct recovery_rewind *r, uint64_t height, struct recovery_source *ret,
                    struct errtext *reterr) ERR_MUST_USE;

#endif
