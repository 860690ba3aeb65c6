/* Restores a node's access log (server/access/access_log_store.h).
 *
 * Its files are append-only and named by the nanosecond of their first entry, so logs are merged by
 * keeping the longer file of each name. That is idempotent, and safe while the node runs. */
#ifndef CLI_BACKUP_ACCESS_LOG_RESTORE_H
#define CLI_BACKUP_ACCESS_LOG_RESTORE_H

#include "cli/backup/catalog.h"

/* Merges the access log of `from`, a data directory or an unencrypted backup, into the data
 * directory `data`, and adds the number of files written to *count. `from` need not have one. After
 * a failure, the remaining files are still tried. Fails with FULL, LIMIT or IO. */
err access_log_merge(const char *from, const char *data, size_t *count,
                     struct errtext *reterr) ERR_MUST_USE;

/* The same for a backup, whose files are first decrypted with the key in `key_path`, or compared
 * with the manifest if that is NULL. DENIED: a missing or wrong key. CORRUPT, FULL, IO. */
err access_log_restore(const struct backup *b, const char *key_path, const char *data,
                       size_t *count, struct errtext *reterr) ERR_MUST_USE;

#endif
