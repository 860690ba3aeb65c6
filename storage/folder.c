#include "storage/folder.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/require.h"
#include "storage/dir.h"
#include "storage/folder_archive.h"
#include "storage/folder_group.h"

/* Files that are being written. The next writer deletes what a killed one left there. */
#define SCRATCH ".tmp"

/* In a staging folder: the changed names in their order, one per line. */
#define JOURNAL ".journal"

/* The id of the ledger that the folder belongs to, and a line feed. */
#define MARK ".ledger"

enum { NAME_BYTES_MAX = 1024, COPY_BYTES = 1 << 24 };

static err io_error(const char *action, const char *path, struct errtext *reterr)
{
    return err_fail(reterr, ERR_IO, "cannot %s %s: %s", action, path, strerror(errno));
}

/* A path that is too long becomes empty, so that it cannot name another file. */
static void join(const char *folder, const char *name, char ret[PATH_MAX])
{
    if (snprintf(ret, PATH_MAX, "%s/%s", folder, name) >= PATH_MAX) {
        ret[0] = '\0';
    }
}

static bool is_staged(const struct folder *f)
{
    return f->staging[0] != '\0';
}

static const char *destination(const struct folder *f)
{
    return is_staged(f) ? f->staging : f->path;
}

bool folder_is_writable(const struct folder *f)
{
    return f->path[0] != '\0' && (!f->in_job || is_staged(f));
}

bool folder_name_valid(const char *name)
{
    char previous = '/';
    for (const char *at = name; *at != '\0'; at++) {
        if ((uint8_t)*at < ' ' || (previous == '/' && (*at == '.' || *at == '/'))) {
            return false;
        }
        previous = *at;
    }
    return previous != '/' && strlen(name) <= NAME_BYTES_MAX;
}

/* A file that cannot be examined counts as present, so that reading it reports the cause. */
static bool find_in(const char *folder, const char *name, char ret[PATH_MAX])
{
    if (folder[0] == '\0') {
        return false;
    }
    join(folder, name, ret);
    return access(ret, F_OK) == 0 || (errno != ENOENT && errno != ENOTDIR);
}

/* The subfolder comes first: release 0.4 missed a document there, and may have issued it again. */
static bool find_stored(const char *folder, const char *name, char ret[PATH_MAX])
{
    char split[PATH_MAX];
    return (folder_archive_split_name(name, split) && find_in(folder, split, ret)) ||
           find_in(folder, name, ret);
}

bool folder_read_mark(const struct folder *f, char ret[FOLDER_LEDGER_SIZE])
{
    char path[PATH_MAX];
    FILE *file = find_in(f->path, MARK, path) ? fopen(path, "re") : NULL;
    if (file == NULL) {
        return false;
    }
    const bool complete = fgets(ret, FOLDER_LEDGER_SIZE, file) != NULL &&
                          strspn(ret, "0123456789abcdef") == FOLDER_LEDGER_SIZE - 1;
    fclose(file);
    return complete;
}

/* Whether another ledger has marked the folder since it was chosen. */
static bool must_fall_back(const struct folder *f)
{
    char ledger[FOLDER_LEDGER_SIZE];
    return f->fallback[0] != '\0' && folder_read_mark(f, ledger) &&
           strcmp(ledger, f->claimant) != 0;
}

/* A ledger marks a folder before it writes to it. Reading the mark after finding the file
 * therefore never returns a file of a ledger that has just won the folder. */
bool folder_find(const struct folder *f, const char *name, char ret[PATH_MAX])
{
    ret[0] = '\0';
    if (!folder_name_valid(name)) {
        return false;
    }
    const bool found = find_in(f->staging, name, ret) || find_stored(f->path, name, ret);
    return must_fall_back(f) ? find_stored(f->fallback, name, ret) : found;
}

/* What root writes into a gateway's directory must remain usable by the gateway. */
static err inherit_owner(const char *path, const char *parent, struct errtext *reterr)
{
    struct stat facts;
    if (geteuid() == 0 && stat(parent, &facts) == 0 && facts.st_uid != 0 &&
        lchown(path, facts.st_uid, facts.st_gid) != 0) {
        return io_error("change the owner of", path, reterr);
    }
    return err_ok();
}

static err make_folders(const char *path, struct errtext *reterr)
{
    char copy[PATH_MAX];
    if (access(path, F_OK) == 0) {
        return err_ok();
    }
    snprintf(copy, sizeof copy, "%s", path);
    const char *parent = dirname(copy);
    if (strcmp(parent, path) != 0) {
        TRY(make_folders(parent, reterr));
    }
    TRY(dir_make(path, reterr));
    return inherit_owner(path, parent, reterr);
}

static err reset_scratch(const struct folder *f, struct errtext *reterr)
{
    char scratch[PATH_MAX];
    join(destination(f), SCRATCH, scratch);
    TRY(dir_remove(scratch, reterr));
    return make_folders(scratch, reterr);
}

static err take_lock(struct folder *f, struct errtext *reterr)
{
    require(!f->locked);
    TRY(make_folders(f->path, reterr));
    if (f->in_job) {
        f->lock = fcntl(FOLDER_JOB_FD, F_DUPFD_CLOEXEC, 0);
    } else {
        f->lock = open(f->path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    }
    if (f->lock < 0) {
        return io_error("open", f->path, reterr);
    }
    const err e = TEMP_FAILURE_RETRY(flock(f->lock, LOCK_EX)) == 0
                      ? reset_scratch(f, reterr)
                      : io_error("lock", f->path, reterr);
    if (failed(e)) {
        close(f->lock);
        return e;
    }
    f->locked = true;
    return err_ok();
}

void folder_close(struct folder *f)
{
    char scratch[PATH_MAX];
    struct errtext ignored;
    if (!f->locked) {
        return;
    }
    join(destination(f), SCRATCH, scratch);
    (void)failed(dir_remove(scratch, &ignored)); /* the next writer tries again */
    close(f->lock);
    f->locked = false;
}

void folder_temporary(const struct folder *f, char ret[PATH_MAX])
{
    static atomic_uint count;
    char name[32];
    require(f->locked);
    snprintf(name, sizeof name, SCRATCH "/%u", atomic_fetch_add(&count, 1));
    join(destination(f), name, ret);
}

/* An index recognises its list by size and time. */
static bool copy_time(int source, int target)
{
    struct stat facts;
    return fstat(source, &facts) == 0 &&
           futimens(target, (struct timespec[]){facts.st_atim, facts.st_mtim}) == 0;
}

static err copy_file(const char *from, const char *to, struct errtext *reterr)
{
    const int source = open(from, O_RDONLY | O_NOFOLLOW | O_CLOEXEC);
    if (source < 0) {
        return io_error("read", from, reterr);
    }
    const int target = open(to, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    ssize_t copied = target < 0 ? -1 : 1;
    while (copied > 0) {
        copied = sendfile(target, source, NULL, COPY_BYTES);
    }
    const err e =
        copied == 0 && copy_time(source, target) ? err_ok() : io_error("write", to, reterr);
    close(source);
    if (target >= 0) {
        close(target);
    }
    return e;
}

static err append(const char *path, struct bytes content, struct errtext *reterr)
{
    FILE *file = fopen(path, "ae");
    if (file == NULL) {
        return io_error("write", path, reterr);
    }
    const bool written = content.size == 0 || fwrite(content.data, content.size, 1, file) == 1;
    return fclose(file) == 0 && written ? err_ok() : io_error("write", path, reterr);
}

/* Copies, because Landlock forbids renaming from one folder to another. */
static err stage(const struct folder *f, const char *temporary, const char *name,
                 struct errtext *reterr)
{
    char path[PATH_MAX];
    char line[NAME_BYTES_MAX + 2];
    join(f->staging, name, path);
    (void)unlink(path);
    const err e = copy_file(temporary, path, reterr);
    (void)unlink(failed(e) ? path : temporary);
    TRY(e);
    join(f->staging, JOURNAL, path);
    snprintf(line, sizeof line, "%s\n", name);
    return append(path, bytes_text(line), reterr);
}

/* ---- groups ---- */

struct folder_pending {
    char temporary[PATH_MAX], path[PATH_MAX], parent[PATH_MAX];
};

/* Without `wait`, only begins to write the file, so that one commit of the file system's journal
 * can serve a whole group. */
static err sync_private(const char *path, bool wait, struct errtext *reterr)
{
    const int fd = open(path, O_RDONLY | O_NOFOLLOW | O_CLOEXEC);
    if (fd < 0) {
        return io_error("open", path, reterr);
    }
    if (!wait) {
        (void)sync_file_range(fd, 0, 0, SYNC_FILE_RANGE_WRITE);
    }
    const bool done = wait ? fsync(fd) == 0 : fchmod(fd, 0600) == 0;
    const err e = done ? err_ok() : io_error("sync", path, reterr);
    close(fd);
    return e;
}

static err group_add(struct folder_group *g, const char *temporary, const char *path,
                     const char *parent, struct errtext *reterr)
{
    for (size_t i = 0; i < g->count; i++) {
        if (strcmp(g->files[i].path, path) == 0) {
            return err_fail(reterr, ERR_EXISTS, "%s would be written twice", path);
        }
    }
    TRY(inherit_owner(temporary, parent, reterr));
    TRY(sync_private(temporary, false, reterr));
    g->files = mem_resize(g->files, g->count + 1, sizeof *g->files);
    struct folder_pending *file = &g->files[g->count++];
    snprintf(file->temporary, sizeof file->temporary, "%s", temporary);
    snprintf(file->path, sizeof file->path, "%s", path);
    snprintf(file->parent, sizeof file->parent, "%s", parent);
    return err_ok();
}

static err group_install(const struct folder_group *g, struct errtext *reterr)
{
    for (size_t i = 0; i < g->count; i++) {
        TRY(sync_private(g->files[i].temporary, true, reterr));
    }
    for (size_t i = 0; i < g->count; i++) {
        if (rename(g->files[i].temporary, g->files[i].path) != 0) {
            return io_error("store", g->files[i].path, reterr);
        }
    }
    for (size_t i = 0; i < g->count; i++) {
        if (i == 0 || strcmp(g->files[i].parent, g->files[i - 1].parent) != 0) {
            TRY(dir_sync(g->files[i].parent, reterr));
        }
    }
    return err_ok();
}

err folder_group_commit(struct folder_group *g, struct errtext *reterr)
{
    const err e = group_install(g, reterr);
    folder_group_discard(g);
    return e;
}

/* The temporary files go when the folder is closed. */
void folder_group_discard(struct folder_group *g)
{
    free(g->files);
    *g = (struct folder_group){0};
}

static err install(const char *temporary, const char *path, const char *parent,
                   struct errtext *reterr)
{
    struct folder_group alone = {0};
    TRY(group_add(&alone, temporary, path, parent, reterr));
    return folder_group_commit(&alone, reterr);
}

/* ---- changes ---- */

static err mark_if_unmarked(const struct folder *f, struct errtext *reterr)
{
    char line[FOLDER_LEDGER_SIZE + 1];
    char temporary[PATH_MAX];
    char path[PATH_MAX];
    if (f->claimant[0] == '\0' || folder_read_mark(f, line)) {
        return err_ok();
    }
    require(!f->in_job);
    snprintf(line, sizeof line, "%s\n", f->claimant);
    folder_temporary(f, temporary);
    join(f->path, MARK, path);
    TRY(append(temporary, bytes_text(line), reterr));
    return install(temporary, path, f->path, reterr);
}

err folder_lock(struct folder *f, struct errtext *reterr)
{
    if (f->locked) {
        return err_ok();
    }
    if (!folder_is_writable(f)) {
        return err_fail(reterr, ERR_DENIED, "this job cannot write to the gateway's directory");
    }
    TRY(take_lock(f, reterr));
    if (must_fall_back(f)) {
        folder_close(f);
        memcpy(f->path, f->fallback, sizeof f->path);
        f->fallback[0] = '\0';
        TRY(take_lock(f, reterr));
    }
    return err_ok();
}

/* A staging folder is never split: the commit chooses the subfolder. */
static void path_of_new_file(const struct folder *f, const char *name, char ret[PATH_MAX])
{
    char split[PATH_MAX];
    const bool is_split = !is_staged(f) && folder_archive_split_name(name, split);
    join(destination(f), is_split ? split : name, ret);
}

static err group_move(struct folder *f, struct folder_group *g, const char *temporary,
                      const char *name, struct errtext *reterr)
{
    char path[PATH_MAX];
    char copy[PATH_MAX];
    require(f->locked);
    if (!folder_name_valid(name)) {
        return err_fail(reterr, ERR_INVALID, "'%s' cannot name a file in %s", name, f->path);
    }
    if (bytes_has_prefix(bytes_text(name), bytes_text(FOLDER_ARCHIVE)) &&
        folder_find(f, name, path)) {
        return err_fail(reterr, ERR_EXISTS, "%s is issued and cannot be replaced", path);
    }
    path_of_new_file(f, name, path);
    snprintf(copy, sizeof copy, "%s", path);
    const char *parent = dirname(copy);
    TRY(make_folders(parent, reterr));
    /* Not when locking: a command that is refused must not take the folder from another ledger. */
    TRY(mark_if_unmarked(f, reterr));
    return is_staged(f) ? stage(f, temporary, name, reterr)
                        : group_add(g, temporary, path, parent, reterr);
}

err folder_move(struct folder *f, const char *temporary, const char *name, struct errtext *reterr)
{
    struct folder_group alone = {0};
    TRY(group_move(f, &alone, temporary, name, reterr));
    return folder_group_commit(&alone, reterr);
}

err folder_group_put(struct folder *f, struct folder_group *g, const char *name,
                     struct bytes content, struct errtext *reterr)
{
    char temporary[PATH_MAX];
    folder_temporary(f, temporary);
    TRY(append(temporary, content, reterr));
    return group_move(f, g, temporary, name, reterr);
}

err folder_put(struct folder *f, const char *name, struct bytes content, struct errtext *reterr)
{
    struct folder_group alone = {0};
    TRY(folder_group_put(f, &alone, name, content, reterr));
    return folder_group_commit(&alone, reterr);
}

static err remove_in(const char *folder, const char *name, struct errtext *reterr)
{
    char path[PATH_MAX];
    join(folder, name, path);
    if (unlink(path) != 0) {
        return errno == ENOENT ? err_ok() : io_error("delete", path, reterr);
    }
    return dir_sync(dirname(path), reterr);
}

err folder_remove(struct folder *f, const char *name, struct errtext *reterr)
{
    char split[PATH_MAX];
    require(f->locked);
    if (is_staged(f)) {
        return err_fail(reterr, ERR_DENIED, "a job cannot delete files");
    }
    if (!folder_name_valid(name)) {
        return err_fail(reterr, ERR_INVALID, "'%s' cannot name a file in %s", name, f->path);
    }
    TRY(remove_in(f->path, name, reterr));
    return folder_archive_split_name(name, split) ? remove_in(f->path, split, reterr) : err_ok();
}

bool folder_has_staged(const char *staging)
{
    char journal[PATH_MAX];
    return find_in(staging, JOURNAL, journal);
}

static err commit_file(struct folder *f, const char *staging, const char *prefix, const char *name,
                       struct errtext *reterr)
{
    char staged[PATH_MAX];
    char temporary[PATH_MAX];
    if (!folder_name_valid(name) || !bytes_has_prefix(bytes_text(name), bytes_text(prefix))) {
        return err_fail(reterr, ERR_DENIED, "the job staged a file that it may not write");
    }
    join(staging, name, staged);
    folder_temporary(f, temporary);
    TRY(copy_file(staged, temporary, reterr));
    return folder_move(f, temporary, name, reterr);
}

err folder_commit(struct folder *f, const char *staging, const char *prefix, struct errtext *reterr)
{
    char path[PATH_MAX];
    char name[NAME_BYTES_MAX + 2];
    require(f->locked);
    require(!is_staged(f));
    TRY(reset_scratch(f, reterr));
    join(staging, JOURNAL, path);
    FILE *journal = fopen(path, "re");
    if (journal == NULL) {
        return io_error("read", path, reterr);
    }
    err e = err_ok();
    while (!failed(e) && fgets(name, sizeof name, journal) != NULL) {
        name[strcspn(name, "\n")] = '\0';
        e = commit_file(f, staging, prefix, name, reterr);
    }
    if (!failed(e) && ferror(journal)) {
        e = io_error("read", path, reterr);
    }
    fclose(journal);
    return e;
}
