/* A folder of private files that are never changed in place, so that readers and backups need no
 * lock. It holds one contract's people lists and archive (docs/reference/directory.md).
 *
 * A gateway's job can only read the folder. Its changes go to a staging folder, which the gateway
 * commits before it responds. Callers see no difference. The functions block, and may be called on
 * any thread. */
#ifndef STORAGE_FOLDER_H
#define STORAGE_FOLDER_H

#include <limits.h>

#include "base/bytes.h"
#include "base/err.h"

/* Files below this prefix are written once. folder_archive.h says where they lie. */
#define FOLDER_ARCHIVE "issued/"

/* Beside the contracts' folders. Its subfolders, one for each contract, are all that the mail
 * service may write. */
#define FOLDER_MAILED "@mailed"

/* Beside the contracts' folders: the institution's letterhead, which a gateway writes from its
 * settings. Backups leave it out, as all names with a leading dot. */
#define FOLDER_LETTERHEAD ".letterhead"
#define FOLDER_LETTERHEAD_FILE "letterhead.json"

/* A job that may write inherits its folder as this descriptor. A lock on it lasts until the gateway
 * has committed the job's changes and closed its own copy. */
enum { FOLDER_JOB_FD = 3 };

enum { FOLDER_LEDGER_SIZE = 65 }; /* a ledger's id in hexadecimal */

struct folder {
    char path[PATH_MAX];    /* "" in a job of a gateway without a directory */
    char staging[PATH_MAX]; /* "": changes go straight to `path` */
    /* Unless it is "", the first new file marks an unmarked `path` as this ledger's. */
    char claimant[FOLDER_LEDGER_SIZE];
    /* Unless it is "", it replaces `path` if another ledger marks that one first. */
    char fallback[PATH_MAX];
    bool in_job;
    bool locked;
    int lock; /* while locked */
};

/* False in a job that may only read. */
bool folder_is_writable(const struct folder *f);

/* The ledger that has marked the folder. False if none has, or if the mark cannot be read. */
bool folder_read_mark(const struct folder *f, char ret[FOLDER_LEDGER_SIZE]);

/* Creates the folder and waits until no other writer uses it. Call it before reading what a change
 * depends on. Holding the lock already is fine. Fails with DENIED if it is not writable, or with
 * IO. */
err folder_lock(struct folder *f, struct errtext *reterr) ERR_MUST_USE;

/* A name is a relative path without control characters. No part of it begins with a dot. */
bool folder_name_valid(const char *name);

/* The path from which to read `name`, such as "issued/FA-1/invoice.pdf". Returns false if there is
 * no such file. */
bool folder_find(const struct folder *f, const char *name, char ret[PATH_MAX]);

/* The following need the lock. Each change is atomic and durable, and they take effect in the order
 * of the calls. They fail with EXISTS for an existing file of the archive, with INVALID for a bad
 * name, or with IO. */

err folder_put(struct folder *f, const char *name, struct bytes content,
               struct errtext *reterr) ERR_MUST_USE;

/* For a file that a library writes: write it at an unused path, then move it into place. */
void folder_temporary(const struct folder *f, char ret[PATH_MAX]);
err folder_move(struct folder *f, const char *temporary, const char *name,
                struct errtext *reterr) ERR_MUST_USE;

/* Removes a file, if it exists. Fails with DENIED in a job. */
err folder_remove(struct folder *f, const char *name, struct errtext *reterr) ERR_MUST_USE;

/* Repeats the changes that a job has staged. Fails with DENIED if a name lacks `prefix`. */
err folder_commit(struct folder *f, const char *staging, const char *prefix,
                  struct errtext *reterr) ERR_MUST_USE;

/* Whether there is anything to commit. */
bool folder_has_staged(const char *staging);

/* Releases the lock. Accepts an all-zero struct. */
void folder_close(struct folder *f);

#endif
