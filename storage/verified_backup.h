/* The marker of a node's last verified backup is one line of text in the directory of backups.
 * `concordat backup verify` writes it, and the node reads it. Any thread.
 *
 *   concordat-proved 1 AT_NS HEIGHT RECORDS [EPOCH]     of the wall clock; what the backup has
 *
 * The first epoch is left out, as in the markers of releases up to 0.4.
 *
 * The file is `proved.LEDGER`, with the first 16 digits of the id, since a directory may come to
 * hold another ledger's backups. Releases up to 0.4 know only `proved`, which names no ledger. It
 * is still written, but read only where no ledger has a marker of its own. */
#ifndef STORAGE_VERIFIED_BACKUP_H
#define STORAGE_VERIFIED_BACKUP_H

#include <stdint.h>

#include "base/err.h"

struct verified_backup {
    uint64_t at_ns; /* 0: none is known */
    uint64_t height, records;
    uint64_t epoch; /* of the backup (ledger/state/recovery.h) */
};

/* Returns all zeros if that ledger has no marker in the folder, or if it cannot be read. */
struct verified_backup verified_backup_read(const char *folder, const uint8_t ledger_id[32]);

/* Replaces the marker durably. Fails with FULL or IO. */
err verified_backup_write(const char *folder, const uint8_t ledger_id[32],
                          const struct verified_backup *p, struct errtext *reterr) ERR_MUST_USE;

#endif
