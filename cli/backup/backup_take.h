/* A backup from a node that runs (cli/backup/catalog.h says what becomes of it). */
#ifndef CLI_BACKUP_BACKUP_TAKE_H
#define CLI_BACKUP_BACKUP_TAKE_H

#include "cli/audit/heads.h"
#include "cli/backup/catalog.h"

struct taking {
    const char *folder;               /* of the backups; made if it is not there */
    const char *data;                 /* the node's data directory */
    const char *institution, *node;   /* "" if not known */
    struct bytes genesis, signatures; /* signatures may be empty */
    const char *origin;
    /* The cosigned heads that the node has, into an all-zero struct; `wanted`: the size that it has
     * signed itself. Larger ones are left out: its log may end before them. Asked last, since a
     * head is complete a little after it is signed. */
    void (*heads_find)(void *ctx, uint64_t wanted, struct heads *ret);
    void *ctx;
    uint64_t rate;                /* bytes a second */
    uint64_t reserve;             /* bytes that stay free on the node's own disk */
    const struct cipher_key *key; /* NULL for an unencrypted backup */
    bool silent;                  /* no progress */
    /* The ledger's height shortly before, and the wall clock then; 0 and 0 if it is not known. */
    uint64_t ledger_height, ledger_seen_ns;
};

struct taken {
    struct backup backup;     /* the caller frees it with backup_done */
    uint64_t written, shared; /* bytes */
};

/* Takes one. Nothing of the node is changed, and an earlier backup stays as it is. On failure there
 * is none, and *ret holds nothing to free. AGAIN: another backup is being made there, or the node
 * changed too fast; CONFLICT: the folder is for another ledger; CORRUPT: the node's own files are
 * damaged; FULL, DENIED, IO. */
err backup_take(const struct taking *t, struct taken *ret, struct errtext *reterr) ERR_MUST_USE;

#endif
