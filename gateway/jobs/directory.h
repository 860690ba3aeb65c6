/* A job's access to the gateway's directory, which has one folder for each contract
 * (storage/folder.h). The gateway parses none of its files. Blocks; any thread. */
#ifndef GATEWAY_JOBS_DIRECTORY_H
#define GATEWAY_JOBS_DIRECTORY_H

#include "base/arena.h"
#include "clients/core/list_rights.h"
#include "storage/folder.h"

/* In a job's working directory. No upload can have these names. */
#define DIRECTORY_LINKS ".lists"    /* links to the folders that it may read */
#define DIRECTORY_STAGING ".staged" /* its changes */

enum { DIRECTORY_FOLDERS_MAX = 16 }; /* of one job: the contracts that share a bank account */

/* One job's use of the directory. */
struct directory_use {
    const char *root; /* NULL: there is no directory */
    const char *work; /* the job's working directory */
    struct arena *arena;
    err (*read_rights)(void *ctx, const char *contract, struct list_rights *ret,
                       struct errtext *reterr);
    void *ctx;

    const char *readable[DIRECTORY_FOLDERS_MAX];
    size_t readable_count;
    const char *marks;    /* the mail service's folder for its first contract, or NULL */
    const char *writable; /* a contract, or NULL */
    const char *prefix;   /* of the names that it may write there */
    int lock;             /* that folder, which the job inherits as FOLDER_JOB_FD */
};

/* Creates the root if necessary, and checks that it is writable. Fails with IO. */
err directory_open(const char *root, struct errtext *reterr) ERR_MUST_USE;

/* Gives the job a contract's folder, as far as the input's `flags` and the caller's rights allow. A
 * manager's job takes uploads, so it gets only the folders of that manager's contracts. Fails with
 * LIMIT or IO, or like read_rights. */
err directory_attach(struct directory_use *d, const char *contract, unsigned flags, bool as_manager,
                     struct list_rights *ret, struct errtext *reterr) ERR_MUST_USE;

/* Lets a job without uploads read all folders. Fails with IO. */
err directory_attach_all(struct directory_use *d, struct errtext *reterr) ERR_MUST_USE;

/* The job's path of a stored list in an attached folder, or NULL. */
const char *directory_list(const struct directory_use *d, const char *contract, const char *owner);

/* Copies a stored list into the job's response, and returns the copy's path. Fails with NOT_FOUND,
 * LIMIT or IO. */
err directory_return_list(const struct directory_use *d, const char *contract, const char *owner,
                          const char **ret, struct errtext *reterr) ERR_MUST_USE;

/* Stores what the job has staged. Fails with DENIED or IO. */
err directory_commit(struct directory_use *d, const char *caller,
                     struct errtext *reterr) ERR_MUST_USE;

/* Releases the job's lock. */
void directory_detach(struct directory_use *d);

#endif
