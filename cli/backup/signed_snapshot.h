/* Starts a replay (cli/audit/replay.h) from a snapshot that a majority of institutions has signed.
 *
 *   copy the state > state digest > signatures > history against its hashes > WORK/state
 *
 * The keys come from a given policy, or else from the genesis through the chain of trust. The
 * snapshot's own node table is never trusted. Single-threaded. */
#ifndef CLI_BACKUP_SIGNED_SNAPSHOT_H
#define CLI_BACKUP_SIGNED_SNAPSHOT_H

#include "cli/audit/replay.h"

struct signed_snapshot_options {
    const char *source;       /* one backup, or a node's data directory; not modified */
    const char *work;         /* the replay's directory, which has no state yet */
    struct bytes policy;      /* empty: follow the chain of trust */
    const uint8_t *ledger_id; /* the expected id, or NULL to accept any */
    bool silent;              /* no progress on standard error */
};

/* Whether the source has a snapshot with any signatures. */
bool signed_snapshot_exists(const char *source);

/* The height that its note claims; 0: there is none. */
uint64_t signed_snapshot_height(const char *source);

/* Verifies the snapshot and makes it the state of the work directory. If verification fails, the
 * finding says why and no state is left. Fails with IO, FULL or UNSUPPORTED. */
err signed_snapshot_restore(const struct signed_snapshot_options *o, struct finding *finding,
                            struct errtext *reterr) ERR_MUST_USE;

/* Makes the new directory `to` a source that has only that snapshot. It verifies nothing. */
err signed_snapshot_copy(const char *source, const char *to, struct errtext *reterr) ERR_MUST_USE;

/* The height of the snapshot that a work directory started from; 0: it started from the genesis. */
uint64_t signed_snapshot_base(const char *work);

/* Removes the state of a work directory, and the note of where it started. Fails with IO. */
err signed_snapshot_clear(const char *work, struct errtext *reterr) ERR_MUST_USE;

#endif
