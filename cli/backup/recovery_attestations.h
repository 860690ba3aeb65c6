/* Carries attestations (ledger/trust/attestations.h) into a recovered data directory. */
#ifndef CLI_BACKUP_RECOVERY_ATTESTATIONS_H
#define CLI_BACKUP_RECOVERY_ATTESTATIONS_H

#include "cli/backup/recovery_source.h"

/* Writes the source's attestations that verify against its ledger into the directory `data`.
 * Unreadable ones are skipped: they must not prevent a recovery. Fails with FULL or IO. */
err recovery_attestations_write(const struct recovery_source *s, const char *data,
                                struct errtext *reterr) ERR_MUST_USE;

#endif
