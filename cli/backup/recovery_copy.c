#include "cli/backup/recovery_copy.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/sendfile.h>
#include <unistd.h>

#include "base/progress.h"
#include "storage/dir.h"
#include "storage/tempdir.h"
#include "storage/tree.h"

enum { COPY_BYTES = 8 << 20 };

struct copying {
    struct progress progress;
    uint64_t done;
};

static err copy_open(const char *from, const char *to, int ret[2], struct errtext *reterr)
{
    ret[0] = open(from, O_RDONLY | O_CLOEXEC);
    if (ret[0] < 0) {
        return err_fail(reterr, ERR_IO, "%s: %s", from, strerror(errno));
    }
    ret[1] = open(to, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    return ret[1] >= 0 ? err_ok() : err_fail(reterr, ERR_IO, "%s: %s", to, strerror(errno));
}

static err copy_file(const char *from, const char *to, struct copying *c, struct errtext *reterr)
{
    int files[2] = {-1, -1};
    ssize_t n = 1;
    err e = copy_open(from, to, files, reterr);
    while (!failed(e) && (n = sendfile(files[1], files[0], NULL, COPY_BYTES)) > 0) {
        c->done += (uint64_t)n;
        progress_show(&c->progress, (size_t)(c->done >> 20), "");
    }
    if (!failed(e) && n < 0) {
        e = err_fail(reterr, ERR_IO,
                     "%s: cannot be copied to %s: %s; check the disk and its free space", from, to,
                     strerror(errno));
    }
    for (size_t i = 0; i < 2; i++) {
        if (files[i] >= 0) {
            close(files[i]);
        }
    }
    return e;
}

/* The size of a state, and whether the scratch place has room for it. */
static err state_measure(const char *from, const struct tree_names *names, const char *scratch,
                         uint64_t *ret, struct errtext *reterr)
{
    const struct fileops files = fileops_reading();
    uint64_t room = 0;
    *ret = 0;
    for (size_t i = 0; i < names->count; i++) {
        char path[SCRATCH_PATH_SIZE];
        uint64_t size = 0;
        TRY(tempdir_join(path, from, names->list[i].text, reterr));
        TRY(tree_size(&files, path, &size, reterr));
        *ret += size;
    }
    TRY(dir_free_bytes(scratch, &room, reterr));
    return room > *ret ? err_ok()
                       : err_fail(reterr, ERR_FULL,
                                  "%s has %llu MiB free, and a copy of %s takes %llu; name "
                                  "another place: TMPDIR, or the one of --data",
                                  scratch, (unsigned long long)(room >> 20), from,
                                  (unsigned long long)(*ret >> 20));
}

err survivor_copy(const char *from, const char *to, bool silent, struct errtext *reterr)
{
    const struct fileops files = fileops_reading();
    struct tree_names names = {0};
    struct copying c = {.done = 0};
    uint64_t size = 0;
    TRY(dir_remove(to, reterr));
    TRY(dir_make(to, reterr));
    err e = tree_list(&files, from, &names, reterr);
    e = failed(e) ? e : state_measure(from, &names, to, &size, reterr);
    progress_begin(&c.progress, "MiB copied", (size_t)(size >> 20), silent);
    for (size_t i = 0; i < names.count && !failed(e); i++) {
        char source[SCRATCH_PATH_SIZE];
        char target[SCRATCH_PATH_SIZE];
        e = tempdir_join(source, from, names.list[i].text, reterr);
        e = failed(e) ? e : tempdir_join(target, to, names.list[i].text, reterr);
        e = failed(e) ? e : copy_file(source, target, &c, reterr);
    }
    progress_end(&c.progress, (size_t)(c.done >> 20), "");
    tree_names_done(&names);
    return e;
}
