#include "gateway/jobs/directory.h"

#include <dirent.h>
#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/log.h"
#include "base/name.h"
#include "crypto/keyfile.h"
#include "crypto/random.h"
#include "gateway/jobs/arguments.h"
#include "storage/dir.h"

#define ENDING ".csv"

enum { FOLDER_SIZE = PATH_MAX - NAME_MAX - 16 };

/* A valid name has no slash and no leading dot. */
static bool folder_of(const struct directory_use *d, char ret[FOLDER_SIZE])
{
    return d->root != NULL && d->contract != NULL && name_party_valid(bytes_text(d->contract)) &&
           snprintf(ret, FOLDER_SIZE, "%s/%s", d->root, d->contract) < FOLDER_SIZE;
}

static bool path_of(const struct directory_use *d, const char *owner, char ret[PATH_MAX])
{
    char folder[FOLDER_SIZE];
    return folder_of(d, folder) && owner != NULL && name_party_valid(bytes_text(owner)) &&
           snprintf(ret, PATH_MAX, "%s/%s" ENDING, folder, owner) < PATH_MAX;
}

err directory_open(const char *root, struct errtext *reterr)
{
    const err e = dir_make(root, reterr);
    TRY(failed(e) ? err_wrapf(reterr, e, "directory") : e);
    return access(root, R_OK | W_OK | X_OK) == 0
               ? err_ok()
               : err_fail(reterr, ERR_IO, "directory: %s: %s", root, strerror(errno));
}

err directory_copy(const struct directory_use *d, const char *owner, int folder, const char *into,
                   struct errtext *reterr)
{
    char path[PATH_MAX];
    struct buf content;
    if (!path_of(d, owner, path)) {
        return err_fail(reterr, ERR_NOT_FOUND, "no such list");
    }
    buf_init(&content, DIRECTORY_LIST_BYTES_MAX);
    err e = keyfile_read_public(path, &content, reterr);
    if (!failed(e)) {
        (void)mkdirat(folder, into, 0700); /* the write reports a failure */
        snprintf(path, sizeof path, "%s/%s" ENDING, into, owner);
        e = job_arguments_write_file(folder, path, buf_bytes(&content), reterr);
    }
    buf_done(&content);
    return err_is(e, ERR_EXISTS) ? err_ok() : e; /* copied for another input */
}

err directory_copy_all(const struct directory_use *d, int folder, struct errtext *reterr)
{
    char path[FOLDER_SIZE];
    (void)mkdirat(folder, DIRECTORY_COPIES, 0700);
    if (!folder_of(d, path)) {
        return err_ok();
    }
    DIR *lists = opendir(path);
    if (lists == NULL) {
        return errno == ENOENT ? err_ok()
                               : err_fail(reterr, ERR_IO, "directory: %s", strerror(errno));
    }
    err e = err_ok();
    for (const struct dirent *at; !failed(e) && (at = readdir(lists)) != NULL;) {
        char owner[NAME_MAX + 1];
        snprintf(owner, sizeof owner, "%s", at->d_name);
        char *ending = strrchr(owner, '.');
        if (ending != NULL && strcmp(ending, ENDING) == 0) {
            *ending = '\0';
            e = directory_copy(d, owner, folder, DIRECTORY_COPIES, reterr);
            e = err_is(e, ERR_NOT_FOUND) ? err_ok() : e;
        }
    }
    closedir(lists);
    return e;
}

err directory_store(const struct directory_use *d, const char *owner, struct errtext *reterr)
{
    char folder[FOLDER_SIZE];
    char path[PATH_MAX];
    char temporary[PATH_MAX];
    if (!folder_of(d, folder) || !path_of(d, owner, path)) {
        return err_fail(reterr, ERR_INVALID, "a list needs a valid contract and party name");
    }
    snprintf(temporary, sizeof temporary, "%s/.upload-%016" PRIx64, folder, random_u64());
    TRY(dir_make(folder, reterr));
    TRY(keyfile_write_secret(temporary, buf_bytes(&d->upload), reterr));
    if (rename(temporary, path) != 0) {
        const int cause = errno;
        (void)unlink(temporary);
        return err_fail(reterr, ERR_IO, "the list cannot be stored: %s", strerror(cause));
    }
    log_info("directory: %s stored a list for %s", owner, d->contract);
    return dir_sync(folder, reterr);
}
