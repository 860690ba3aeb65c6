/* Removes old backups from a directory of backups (catalog.h). */
#ifndef CLI_BACKUP_BACKUP_ROTATE_H
#define CLI_BACKUP_BACKUP_ROTATE_H

#include "cli/backup/catalog.h"

struct rotation {
    uint64_t keep; /* the newest ones; 0: any number */
    const struct backup
        *stale; /* a new one that must not displace those with more blocks; or NULL */
    /* For the last backup before a recovery, which may be the only copy of abandoned blocks. */
    void (*on_abandoned)(const struct backup *b, bool removed);
};

/* Removes all but the newest `keep`, the newest that is verified, and the last one before each
 * recovery. Also removes all that hold erased content of which a verified one is free, whose number
 * *ret_erased is. Fails with IO. */
err backups_rotate(const char *folder, const struct rotation *r, size_t *ret_erased,
                   struct errtext *reterr) ERR_MUST_USE;

#endif
