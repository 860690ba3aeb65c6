/* How a new node begins after a recovery (ledger/state/recovery.h):
 *
 *   source --copy, computed again--> + the document's blocks --> state, checkpoint, empty log
 *
 * The same source and document give the same state for every node. */
#ifndef CLI_RECOVERY_RECOVERY_BEGIN_H
#define CLI_RECOVERY_RECOVERY_BEGIN_H

#include "cli/backup/recovery_source.h"
#include "cli/recovery/recovery_file.h"
#include "server/checkpoint/manifest.h"

struct recovery_place {
    const char *data;    /* the directory to make: nothing stands there, or an empty one */
    const char *scratch; /* a folder on the same disk, which the caller removes */
    bool trust;          /* balances and tables of the source are taken as they are */
    bool silent;         /* no progress on standard error */
};

/* Makes the data directory of a node of the document, durably and as the last step, from an open
 * source, which is used up: the caller only closes it. ret: the state that the node begins with.
 * DENIED: the source is not the one that the document goes on from, or too few have signed;
 * CORRUPT: the source is wrong; FULL, IO. */
err recovery_begin(const struct recovery_file *document, struct recovery_source *source,
                   const struct recovery_place *place, struct checkpoint_id *ret,
                   struct errtext *reterr) ERR_MUST_USE;

#endif
