/* A temporary directory for a copy of a ledger. It holds personal data, so it is removed on exit,
 * including exit by a signal. One per process.
 *
 *   scratch_hold --> (the directory is created) --> scratch_watch --> work --> scratch_remove */
#ifndef STORAGE_TEMPDIR_H
#define STORAGE_TEMPDIR_H

#include <stdbool.h>

#include "base/err.h"

enum { SCRATCH_PATH_SIZE = 4096 };

/* Before the folder is made, and before there are other threads: SIGINT, SIGTERM and SIGHUP wait
 * until scratch_watch. */
void scratch_hold(void);

/* Makes the folder in `place`; NULL: in TMPDIR, else in /tmp. A second lies in the first. IO. */
err scratch_make(const char *place, char ret[SCRATCH_PATH_SIZE],
                 struct errtext *reterr) ERR_MUST_USE;

/* DIR/NAME. LIMIT: the name is too long. */
err scratch_join(char ret[SCRATCH_PATH_SIZE], const char *dir, const char *name,
                 struct errtext *reterr) ERR_MUST_USE;

/* From now on a thread waits for the signals. IO: it cannot be started. */
err scratch_watch(struct errtext *reterr) ERR_MUST_USE;

/* While a step is graceful, the first signal only sets scratch_stop, and the step ends by itself.
 * Otherwise a signal removes the folder and ends the process. */
void scratch_graceful(bool graceful);
const volatile bool *scratch_stop(void);

#endif
