/* A directory of backups, and the manifest that marks a backup as complete.
 *
 *   DIR/2026-12-22T03-10-00.000Z/              one backup, laid out as a node's data directory
 *       state/, log/, looks/, checkpoint, signatures, signed, heads, genesis, genesis.sig
 *       backup.json                            the manifest: required, and written last
 *   DIR/2026-12-22T03-10-00.000Z.checked.json  result of its latest verification
 *   DIR/new/                                   a backup in progress, or an interrupted one
 *   DIR/lock                                   locked during a backup
 *
 * Backups are ordered by epoch, then by name, which is their time. Files that two backups share are
 * hard links. */
#ifndef CLI_BACKUP_CATALOG_H
#define CLI_BACKUP_CATALOG_H

#include "base/arena.h"
#include "base/err.h"

enum { BACKUP_PATH_MAX = 4096, BACKUP_NAME_SIZE = 40, BACKUP_MARK_SIZE = 32 };

#define BACKUP_STAGING "new"
#define BACKUP_ACCESS_LOG "looks"

struct backup_file {
    const char *name; /* "state/000012.sst" */
    uint64_t size;
    uint8_t sha256[32];
    /* What the node says that the file is (a checksum, the salt of a segment): with name and size
     * it tells an unchanged file without reading it. "": it is copied each time. */
    const char *mark;
};

struct backup {
    char dir[BACKUP_PATH_MAX];
    struct arena arena;                      /* of the texts */
    const char *origin, *institution, *node; /* of whom; the last two "" if not known */
    uint8_t ledger_id[32];
    uint64_t made_ns;         /* wall clock */
    uint64_t current_ns;      /* when it is last known to have held the whole ledger */
    uint64_t height, time_ns; /* of the last block in it, and the ledger's time there */
    uint64_t checkpoint;      /* height of the state; 0: there is none, the log begins at entry 1 */
    uint64_t cosigned_size;   /* records under the newest cosigned head in it; 0: no such head */
    uint64_t purged_height;   /* it holds nothing that was erased up to there */
    uint32_t epoch;           /* 0: not known, up to release 0.4 */
    uint64_t epoch_height;    /* of the recovery block that began it */
    const char *key_id;       /* with which its files are encrypted; "": they are not */
    struct backup_file *files; /* owned */
    size_t file_count, file_room;
};

/* What a check found. */
struct backup_check {
    bool is; /* false: it was never checked */
    bool proved;
    uint64_t at_ns;                 /* wall clock */
    uint64_t height, size, time_ns; /* proved: up to where */
    char why[ERR_TEXT_MAX];         /* not proved */
    uint32_t epoch;                 /* proved; only for writing */
};

/* An empty one for a directory; backup_done frees it. */
void backup_init(struct backup *b, const char *dir);
void backup_done(struct backup *b);

/* Adds a file; texts are copied. */
void backup_add(struct backup *b, const char *name, uint64_t size, const uint8_t sha256[32],
                const char *mark);
const struct backup_file *backup_find(const struct backup *b, const char *name);
uint64_t backup_bytes(const struct backup *b);

/* Makes the directory of one, with those in it. Fails with FULL or IO. */
err backup_dirs_make(const char *dir, struct errtext *reterr) ERR_MUST_USE;

/* Writes the manifest, durably, when the names of all files are. Fails with FULL or IO. */
err backup_write(const struct backup *b, struct errtext *reterr) ERR_MUST_USE;

/* Reads a manifest into *ret, which the caller frees, on failure too. Fails with NOT_FOUND if there
 * is none, so this is no backup, or one that was interrupted. Can also fail with INVALID,
 * UNSUPPORTED or IO. */
err backup_read(const char *dir, struct backup *ret, struct errtext *reterr) ERR_MUST_USE;

/* Whether it is from before the recovery that began that epoch, or may be. */
bool backup_precedes(const struct backup *b, uint32_t epoch);

/* DENIED, with what to do, if its manifest says that it is encrypted. */
err backup_plain_check(const char *dir, struct errtext *reterr) ERR_MUST_USE;

/* The name of a backup made at that time. */
void backup_name(uint64_t wall_ns, char ret[BACKUP_NAME_SIZE]);

/* The whole backups in a directory of backups, oldest first. Owned by the caller: free(). */
struct backup_names {
    char (*list)[BACKUP_NAME_SIZE];
    size_t count;
    uint32_t epoch; /* of the newest, and at least 1 */
};
err backups_list(const char *dir, struct backup_names *ret, struct errtext *reterr) ERR_MUST_USE;

/* The directory of one backup: `dir` itself if it is one, else the newest in it. Fails with
 * NOT_FOUND. */
err backups_newest(const char *dir, char ret[BACKUP_PATH_MAX], struct errtext *reterr) ERR_MUST_USE;

/* What is noted beside a backup; writing replaces it. A missing or broken note: is = false. Root
 * writes as the owner of the directory of backups, and stays so (storage/owner.h). */
void backup_check_read(const char *dir, struct backup_check *ret);
err backup_check_write(const struct backup *b, const struct backup_check *check,
                       struct errtext *reterr) ERR_MUST_USE;

/* Removes a backup and the note beside it: first the manifest, so that half of one never counts. */
err backup_remove(const char *dir, struct errtext *reterr) ERR_MUST_USE;

#endif
