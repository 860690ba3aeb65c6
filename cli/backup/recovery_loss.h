/* Lists what would be lost by recovering from a source that is behind another. */
#ifndef CLI_BACKUP_RECOVERY_LOSS_H
#define CLI_BACKUP_RECOVERY_LOSS_H

#include "cli/backup/recovery_source.h"

struct recovery_loss {
    struct bytes party; /* on whose behalf; views last during the call */
    uint8_t request_id[16];
    uint64_t height, time_ns;      /* of its block */
    struct bytes contract, action; /* of its first event */
    uint64_t event_count;
    bool committed; /* for certain; false: it was only in the log, and perhaps never answered */
    bool erased;    /* its arguments are; its postings count all the same */
};

/* Calls on_loss for each request that `from` has recorded and `to` has not, in order. Fails with IO
 * or CORRUPT. PRUNED: `to` ends below the cut of `from`. Cost: reads the blocks in which they
 * differ. */
err recovery_loss_each(const struct recovery_source *from, const struct recovery_source *to,
                       void *ctx, void (*on_loss)(void *ctx, const struct recovery_loss *loss),
                       struct errtext *reterr) ERR_MUST_USE;

#endif
