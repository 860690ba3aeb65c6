/* Keeps what belongs to the history before a disaster recovery apart from the current one. */
#ifndef CLI_BACKUP_BACKUP_EPOCH_H
#define CLI_BACKUP_BACKUP_EPOCH_H

#include "ledger/state/recovery.h"

/* The epoch of DIR/state, in a plain backup or a work directory; the first if there is no state.
 * Fails with IO or CORRUPT. */
err backup_epoch_read(const char *dir, struct ledger_epoch *ret,
                      struct errtext *reterr) ERR_MUST_USE;

/* Makes the work directory of earlier verifications fit for a plain backup. A state from before the
 * backup's recovery may hold abandoned blocks, so it is removed, and *ret_cleared is set. Fails
 * with INVALID if the backup is the one from before a recovery. Can also fail with IO. */
err backup_epoch_fit_cache(const char *backup, const char *work, bool *ret_cleared,
                           struct errtext *reterr) ERR_MUST_USE;

#endif
