#include "cli/backup/backup_cipher.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/progress.h"
#include "base/scoped.h"
#include "storage/dir.h"
#include "storage/fileops.h"
#include "storage/tempdir.h"

uint64_t backup_cipher_size(uint64_t size)
{
    const uint64_t pieces = (size + BACKUP_PIECE_BYTES - 1) / BACKUP_PIECE_BYTES;
    return CIPHER_HEAD_SIZE + size + pieces * CIPHER_EXTRA_SIZE;
}

struct decrypting {
    struct cipher_key key;
    uint8_t piece[BACKUP_PIECE_BYTES + CIPHER_EXTRA_SIZE], plain[BACKUP_PIECE_BYTES];
    struct progress progress;
    uint64_t done;
};

/* Negative errno; -EBADMSG: it is not what was written. */
static int pieces_decrypt(struct decrypting *d, const struct backup_file *f, FILE *from, int to)
{
    const struct fileops files = fileops_system();
    uint8_t head[CIPHER_HEAD_SIZE] = {0};
    int rc = fread(head, sizeof head, 1, from) == 1 ? 0 : -EBADMSG;
    struct cipher *cipher = cipher_reader(&d->key, f->name, head);
    for (uint64_t at = 0; at < f->size && rc == 0; at += BACKUP_PIECE_BYTES) {
        const bool last = f->size - at <= BACKUP_PIECE_BYTES;
        const size_t size = last ? (size_t)(f->size - at) : BACKUP_PIECE_BYTES;
        const struct bytes piece = bytes_of(d->piece, size + CIPHER_EXTRA_SIZE);
        const bool opens = fread(d->piece, piece.size, 1, from) == 1 &&
                           cipher_decrypt(cipher, piece, last, d->plain);
        rc = opens ? files.pwrite(files.ctx, to, d->plain, size, at) : -EBADMSG;
        d->done += size;
        progress_show(&d->progress, (size_t)(d->done >> 20), "");
    }
    cipher_free(cipher);
    if (rc == 0 && fgetc(from) != EOF) {
        rc = -EBADMSG;
    }
    return rc == 0 ? files.fdatasync(files.ctx, to) : rc;
}

static err file_decrypt(struct decrypting *d, const struct backup *b, const struct backup_file *f,
                        const char *dir, struct errtext *reterr)
{
    char source[SCRATCH_PATH_SIZE];
    char target[SCRATCH_PATH_SIZE];
    TRY(tempdir_join(source, b->dir, f->name, reterr));
    TRY(tempdir_join(target, dir, f->name, reterr));
    FILE *from = fopen(source, "rbe");
    if (from == NULL) {
        return errno == ENOENT ? err_fail(reterr, ERR_CORRUPT, "the file %s is missing", f->name)
                               : err_fail(reterr, ERR_IO, "%s: %s", source, strerror(errno));
    }
    const int to = open(target, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    const int rc = to < 0 ? -errno : pieces_decrypt(d, f, from, to);
    (void)fclose(from);
    if (to >= 0) {
        (void)close(to);
    }
    if (rc == -EBADMSG) {
        return err_fail(reterr, ERR_CORRUPT,
                        "the file %s is not the one that was saved: it does not decrypt", f->name);
    }
    return rc == 0 ? err_ok()
                   : err_fail(reterr, rc == -ENOSPC ? ERR_FULL : ERR_IO, "write %s: %s", target,
                              strerror(-rc));
}

static err files_decrypt(struct decrypting *d, const struct backup *b, const char *to,
                         struct errtext *reterr)
{
    struct backup plain = *b; /* borrows all but its place */
    snprintf(plain.dir, sizeof plain.dir, "%s", to);
    plain.key_id = "";
    TRY(backup_dirs_make(to, reterr));
    for (size_t i = 0; i < b->file_count; i++) {
        TRY(file_decrypt(d, b, &b->files[i], to, reterr));
    }
    return backup_write(&plain, reterr);
}

err backup_decrypt(const struct backup *b, const char *key_path, const char *to, bool silent,
                   struct errtext *reterr)
{
    if (b->key_id[0] == '\0') {
        return err_fail(reterr, ERR_INVALID, "%s is not encrypted: it needs no key", b->dir);
    }
    SCOPED_FREE struct decrypting *d = mem_new(1, sizeof *d);
    err e = cipher_key_read(key_path, &d->key, reterr);
    if (!failed(e) && strcmp(d->key.id, b->key_id) != 0) {
        e = err_fail(reterr, ERR_DENIED, "%s is another key (%s) than that of the backup (%s)",
                     key_path, d->key.id, b->key_id);
    }
    if (!failed(e)) {
        progress_begin(&d->progress, "MiB", (size_t)(backup_bytes(b) >> 20), silent);
        e = files_decrypt(d, b, to, reterr);
        progress_end(&d->progress, (size_t)(d->done >> 20), "");
    }
    mem_wipe(d, sizeof *d);
    return e;
}
