#include "cli/backup/access_log_restore.h"

#include "base/limits.h"
#include "base/scoped.h"
#include "cli/backup/backup_copy.h"
#include "storage/dir.h"
#include "storage/tempdir.h"
#include "storage/tree.h"

static err merge_file(const char *from, const char *to, const char *name, size_t *count,
                      struct errtext *reterr)
{
    const struct fileops files = fileops_system();
    char source[SCRATCH_PATH_SIZE];
    char target[SCRATCH_PATH_SIZE];
    uint64_t present = 0;
    SCOPED(buf) content = buf_empty(ACCESS_LOG_FILE_BYTES);
    TRY(tempdir_join(source, from, name, reterr));
    TRY(tempdir_join(target, to, name, reterr));
    err e = tree_size(&files, target, &present, reterr);
    if (!err_is(e, ERR_NOT_FOUND)) {
        TRY(e);
    }
    e = tree_read(&files, source, ACCESS_LOG_FILE_BYTES, &content, reterr);
    if (!failed(e) && content.size > present) {
        e = dir_make(to, reterr);
        e = failed(e) ? e : tree_replace(&files, to, name, buf_bytes(&content), reterr);
        *count += !failed(e);
    }
    return e;
}

err access_log_merge(const char *from, const char *data, size_t *count, struct errtext *reterr)
{
    char source[SCRATCH_PATH_SIZE];
    char target[SCRATCH_PATH_SIZE];
    struct tree_names names = {0};
    TRY(tempdir_join(source, from, BACKUP_ACCESS_LOG, reterr));
    TRY(tempdir_join(target, data, BACKUP_ACCESS_LOG, reterr));
    err first = node_access_log_list(from, &names, reterr);
    for (size_t i = 0; i < names.count; i++) {
        struct errtext why;
        const err e = merge_file(source, target, names.list[i].text, count, &why);
        if (failed(e) && !failed(first)) {
            first = err_fail(reterr, e.code, "%s", why.text);
        }
    }
    tree_names_done(&names);
    return first;
}

static err restore_plain(struct backup *b, const char *data, size_t *count, struct errtext *reterr)
{
    struct copying c;
    err e = backup_plain_check(b->dir, reterr);
    copying_begin(&c, b, NULL, UINT64_MAX);
    progress_begin(&c.progress, "MiB", 0, true);
    for (size_t i = 0; i < b->file_count && !failed(e); i++) {
        e = copying_check(&c, &b->files[i], reterr);
    }
    copying_end(&c);
    return failed(e) ? e : access_log_merge(b->dir, data, count, reterr);
}

static err restore_encrypted(const struct backup *b, const char *key_path, const char *data,
                             size_t *count, struct errtext *reterr)
{
    char plain[SCRATCH_PATH_SIZE];
    tempdir_hold();
    TRY(tempdir_make(data, plain, reterr)); /* plaintext stays on the node's own disk */
    err e = tempdir_watch(reterr);
    e = failed(e) ? e : backup_decrypt(b, key_path, plain, true, reterr);
    e = failed(e) ? e : access_log_merge(plain, data, count, reterr);
    const err removed = dir_remove(plain, failed(e) ? NULL : reterr);
    return failed(e) ? e : removed;
}

err access_log_restore(const struct backup *b, const char *key_path, const char *data,
                       size_t *count, struct errtext *reterr)
{
    struct backup part;
    backup_init(&part, b->dir);
    part.key_id = b->key_id;
    for (size_t i = 0; i < b->file_count; i++) {
        const struct backup_file *f = &b->files[i];
        if (bytes_has_prefix(bytes_text(f->name), bytes_text(BACKUP_ACCESS_LOG "/"))) {
            backup_add(&part, f->name, f->size, f->sha256, f->mark);
        }
    }
    const err e = key_path == NULL ? restore_plain(&part, data, count, reterr)
                                   : restore_encrypted(&part, key_path, data, count, reterr);
    backup_done(&part);
    return e;
}
