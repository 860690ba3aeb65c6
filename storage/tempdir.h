/* A temporary directory for a copy of a ledger. It holds personal data, so it is removed on exit,
 * including exit by a signal. One per process.
 *
 *   tempdir_hold --> (the directory is created) --> tempdir_watch --> work --> scratch_remove */
#ifndef STORAGE_TEMPDIR_H
#define STORAGE_TEMPDIR_H

#include "base/err.h"

enum { SCRATCH_PATH_SIZE = 4096 };

/* Blocks SIGINT, SIGTERM and SIGHUP until tempdir_watch. Call it before the folder is created, and
 * before any other thread starts. */
void tempdir_hold(void);

/* Creates the folder in `place`, or if that is NULL, in TMPDIR or /tmp. A second folder is created
 * inside the first. Fails with IO. */
err tempdir_make(const char *place, char ret[SCRATCH_PATH_SIZE],
                 struct errtext *reterr) ERR_MUST_USE;

/* Writes DIR/NAME. Fails with LIMIT if the path is too long. */
err tempdir_join(char ret[SCRATCH_PATH_SIZE], const char *dir, const char *name,
                 struct errtext *reterr) ERR_MUST_USE;

/* Starts a thread that waits for the signals. Fails with IO if it cannot be started. */
err tempdir_watch(struct errtext *reterr) ERR_MUST_USE;

/* While a step is graceful, the first signal only sets tempdir_stop, and the step ends by itself.
 * Otherwise a signal removes the folder and ends the process. */
void tempdir_graceful(bool graceful);
const volatile bool *tempdir_stop(void);

#endif
