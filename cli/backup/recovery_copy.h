/* Copies a state database that must not be modified, so that the copy can be opened. */
#ifndef CLI_BACKUP_RECOVERY_COPY_H
#define CLI_BACKUP_RECOVERY_COPY_H

#include "base/err.h"

/* Copies the files of `from` into the directory `to`, which is recreated. silent: no progress on
 * standard error. FULL: there is no room; IO. */
err survivor_copy(const char *from, const char *to, bool silent,
                  struct errtext *reterr) ERR_MUST_USE;

#endif
