/* The options that choose the block at which a recovery continues, and how it is replayed. */
#ifndef CLI_RECOVERY_RECOVERY_HEIGHT_H
#define CLI_RECOVERY_RECOVERY_HEIGHT_H

#include "cli/backup/recovery_rewind.h"
#include "cli/common/command.h"

struct recovery_height {
    /* Static. NULL if no option is given; the end of the best source is then used. */
    const char *option;
    bool is_exact; /* the value is a height, and no limit */
    enum recovery_limit kind;
    uint64_t value;
};

/* Reads --height, --before and --before-record. Returns false after printing an error. */
bool recovery_height_given(const struct given *g, struct recovery_height *ret);

/* The height that was asked for. Errors as recovery_rewind_find. */
err recovery_height_find(const struct recovery_height *asked, const struct recovery_rewind *r,
                         uint64_t *ret, struct errtext *reterr) ERR_MUST_USE;

/* Appends the file of --policy, if that is given. Fails with INVALID if it is empty. Can also fail
 * with IO. */
err recovery_policy_read(const struct given *g, struct buf *ret,
                         struct errtext *reterr) ERR_MUST_USE;

/* recovery_rewind, with --from-snapshot and --policy. */
err recovery_height_open(const struct given *g, struct recovery_rewind r, uint64_t height,
                         struct recovery_source *ret, struct errtext *reterr) ERR_MUST_USE;

#endif
