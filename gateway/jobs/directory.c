#include "gateway/jobs/directory.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/log.h"
#include "base/name.h"
#include "base/require.h"
#include "crypto/keyfile.h"
#include "gateway/http/limits.h"
#include "gateway/jobs/arguments.h"
#include "storage/dir.h"

static err io_error(struct errtext *reterr)
{
    return err_fail(reterr, ERR_IO, "directory: %s", strerror(errno));
}

/* A valid name has no slash and no leading dot. */
static bool is_name(const char *name)
{
    return name != NULL && name_party_valid(bytes_text(name));
}

static char *join(const struct directory_use *d, const char *folder, const char *name)
{
    return arena_printf(d->arena, "%s/%s", folder, name);
}

/* WORK/parent/name, after creating its parent. Using the path reports a failure. */
static char *work_path(const struct directory_use *d, const char *parent, const char *name)
{
    const char *folder = join(d, d->work, parent);
    (void)mkdir(folder, 0700);
    return join(d, folder, name);
}

/* The mail service cannot create its folder, and warns if it is missing. A --check by root must not
 * create it either, or root would own it. */
static void make_marks_folder(const char *root)
{
    char path[PATH_MAX];
    struct stat facts;
    if (stat(root, &facts) == 0 && facts.st_uid == geteuid() &&
        snprintf(path, sizeof path, "%s/" FOLDER_MAILED, root) < PATH_MAX) {
        (void)mkdir(path, 0700);
    }
}

err directory_open(const char *root, struct errtext *reterr)
{
    const err e = dir_make(root, reterr);
    TRY(failed(e) ? err_wrapf(reterr, e, "directory") : e);
    make_marks_folder(root);
    return access(root, R_OK | W_OK | X_OK) == 0
               ? err_ok()
               : err_fail(reterr, ERR_IO, "directory: %s: %s", root, strerror(errno));
}

/* NOT_FOUND: the contract has no folder. */
static err allow_reading(struct directory_use *d, const char *contract, struct errtext *reterr)
{
    char real[PATH_MAX];
    if (realpath(join(d, d->root, contract), real) == NULL) {
        return errno == ENOENT ? (err){ERR_NOT_FOUND} : io_error(reterr);
    }
    if (d->readable_count == DIRECTORY_FOLDERS_MAX) {
        return err_fail(reterr, ERR_LIMIT, "a job takes at most %d contracts",
                        DIRECTORY_FOLDERS_MAX);
    }
    if (symlink(real, work_path(d, DIRECTORY_LINKS, contract)) != 0) {
        return errno == EEXIST ? err_ok() : io_error(reterr);
    }
    d->readable[d->readable_count++] = arena_text(d->arena, bytes_text(real));
    return err_ok();
}

/* The mail service owns that name, so it must not lead the job to another folder. */
static void allow_reading_marks(struct directory_use *d, const char *contract)
{
    char root[PATH_MAX];
    struct stat facts;
    if (d->marks != NULL || realpath(d->root, root) == NULL) {
        return;
    }
    const char *path = join(d, join(d, root, FOLDER_MAILED), contract);
    if (lstat(path, &facts) == 0 && S_ISDIR(facts.st_mode) &&
        symlink(path, work_path(d, DIRECTORY_LINKS "/" FOLDER_MAILED, contract)) == 0) {
        d->marks = path;
    }
}

static err allow_writing(struct directory_use *d, const char *contract, const char *prefix,
                         struct errtext *reterr)
{
    require(d->writable == NULL);
    if (mkdir(work_path(d, DIRECTORY_STAGING, contract), 0700) != 0) {
        return io_error(reterr);
    }
    d->lock = open(join(d, d->root, contract), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (d->lock < 0) {
        return io_error(reterr);
    }
    d->writable = contract;
    d->prefix = prefix;
    return err_ok();
}

err directory_attach(struct directory_use *d, const char *contract, unsigned flags, bool as_manager,
                     struct list_rights *ret, struct errtext *reterr)
{
    const bool writes = (flags & (JOB_ISSUES | JOB_WRITES)) != 0;
    require(as_manager || (flags & JOB_WRITES) == 0);
    *ret = (struct list_rights){.manages = false};
    if (d->root == NULL || !is_name(contract)) {
        return err_ok();
    }
    if (as_manager) {
        TRY(d->read_rights(d->ctx, contract, ret, reterr));
        if (!ret->manages) {
            return err_ok();
        }
        TRY(writes ? dir_make(join(d, d->root, contract), reterr) : err_ok());
    }
    const err e = allow_reading(d, contract, reterr);
    if (err_is(e, ERR_NOT_FOUND)) {
        return err_ok();
    }
    if (!failed(e) && as_manager) {
        allow_reading_marks(d, contract);
    }
    if (failed(e) || !writes) {
        return e;
    }
    return allow_writing(d, contract, (flags & JOB_WRITES) != 0 ? "" : FOLDER_ARCHIVE, reterr);
}

err directory_attach_all(struct directory_use *d, struct errtext *reterr)
{
    char real[PATH_MAX];
    require(d->readable_count == 0);
    if (d->root == NULL || realpath(d->root, real) == NULL) {
        return d->root == NULL || errno == ENOENT ? err_ok() : io_error(reterr);
    }
    if (symlink(real, join(d, d->work, DIRECTORY_LINKS)) != 0) {
        return io_error(reterr);
    }
    d->readable[d->readable_count++] = arena_text(d->arena, bytes_text(real));
    return err_ok();
}

const char *directory_list(const struct directory_use *d, const char *contract, const char *owner)
{
    if (!is_name(contract) || !is_name(owner)) {
        return NULL;
    }
    const char *path = arena_printf(d->arena, DIRECTORY_LINKS "/%s/%s.csv", contract, owner);
    return access(join(d, d->work, path), F_OK) == 0 ? path : NULL;
}

err directory_return_list(const struct directory_use *d, const char *contract, const char *owner,
                          const char **ret, struct errtext *reterr)
{
    struct buf content;
    if (d->root == NULL || !is_name(contract) || !is_name(owner)) {
        return err_fail(reterr, ERR_NOT_FOUND, "no such list");
    }
    *ret = arena_printf(d->arena, "out/%s.csv", owner);
    buf_init(&content, JOB_ANSWER_BYTES_MAX);
    err e = keyfile_read_public(arena_printf(d->arena, "%s/%s/%s.csv", d->root, contract, owner),
                                &content, reterr);
    if (err_is(e, ERR_LIMIT)) {
        e = err_fail(reterr, ERR_LIMIT,
                     "the list is too large to download; ask the gateway's operator for a copy");
    } else if (!failed(e)) {
        e = job_arguments_write_file(AT_FDCWD, join(d, d->work, *ret), buf_bytes(&content), reterr);
    }
    buf_done(&content);
    return e;
}

err directory_commit(struct directory_use *d, const char *caller, struct errtext *reterr)
{
    if (d->writable == NULL) {
        return err_ok();
    }
    const char *contract = d->writable;
    const char *staging = work_path(d, DIRECTORY_STAGING, contract);
    if (!folder_has_staged(staging)) {
        return err_ok();
    }
    /* The job took this lock before it staged anything, so nobody has written since. */
    if (flock(d->lock, LOCK_EX | LOCK_NB) != 0) {
        return io_error(reterr);
    }
    struct folder folder = {.locked = true, .lock = d->lock};
    d->writable = NULL;
    snprintf(folder.path, sizeof folder.path, "%s", join(d, d->root, contract));
    const err e = folder_commit(&folder, staging, d->prefix, reterr);
    folder_close(&folder);
    if (!failed(e)) {
        log_info("directory: %s stored files for %s", caller != NULL ? caller : "a token",
                 contract);
    }
    return e;
}

void directory_detach(struct directory_use *d)
{
    if (d->writable != NULL) {
        close(d->lock);
        d->writable = NULL;
    }
}
