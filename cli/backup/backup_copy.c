#include "cli/backup/backup_copy.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/crc32c.h"
#include "base/limits.h"
#include "base/mem.h"
#include "base/require.h"
#include "base/scoped.h"
#include "crypto/sha256.h"
#include "storage/dir.h"
#include "storage/tempdir.h"

enum { PIECE_BYTES = BACKUP_PIECE_BYTES };

struct place {
    char text[BACKUP_PATH_MAX + 128];
};

static struct place place_of(const struct backup *b, const char *name)
{
    struct place p;
    snprintf(p.text, sizeof p.text, "%s/%s", b->dir, name);
    return p;
}

static uint64_t now_ns(void)
{
    const struct clock clock = clock_system();
    return clock_monotonic_ns(&clock);
}

void copying_begin(struct copying *c, struct backup *made, const struct backup *before,
                   uint64_t rate)
{
    require(rate > 0);
    *c = (struct copying){.made = made, .before = before, .rate = rate, .began_ns = now_ns()};
    c->piece = mem_new(PIECE_BYTES, 1);
}

void copying_end(struct copying *c)
{
    struct errtext why;
    free(c->piece);
    free(c->encrypted);
    c->piece = c->encrypted = NULL;
    while (c->held_count > 0) {
        (void)close(c->held[--c->held_count]);
    }
    if (c->key != NULL && failed(dir_remove(c->view, &why))) {
        fprintf(stderr, "concordat: %s\n", why.text);
    }
}

/* ---- the plain view of what is encrypted ---- */

err copying_encrypt(struct copying *c, const struct cipher_key *key, struct errtext *reterr)
{
    TRY(tempdir_make(NULL, c->view, reterr));
    c->key = key;
    c->made->key_id = key->id;
    c->encrypted = mem_new(PIECE_BYTES + CIPHER_EXTRA_SIZE, 1);
    return backup_dirs_make(c->view, reterr);
}

static err view_file(const struct copying *c, const char *name, int fd, struct errtext *reterr)
{
    char path[SCRATCH_PATH_SIZE];
    char held[32];
    if (c->key == NULL) {
        return err_ok();
    }
    TRY(tempdir_join(path, c->view, name, reterr));
    snprintf(held, sizeof held, "/proc/self/fd/%d", fd);
    return symlink(held, path) == 0 ? err_ok()
                                    : err_fail(reterr, ERR_IO, "%s: %s", path, strerror(errno));
}

static err view_bytes(struct copying *c, const char *name, struct bytes content,
                      struct errtext *reterr)
{
    const struct fileops files = fileops_system();
    if (c->key == NULL) {
        return err_ok();
    }
    require(c->held_count < COPYING_HELD_MAX);
    const int fd = memfd_create("backup", MFD_CLOEXEC);
    const int rc = fd < 0 ? -errno : files.pwrite(files.ctx, fd, content.data, content.size, 0);
    if (fd >= 0) {
        c->held[c->held_count++] = fd;
    }
    return rc == 0 ? view_file(c, name, fd, reterr)
                   : err_fail(reterr, ERR_IO, "hold %s in memory: %s", name, strerror(-rc));
}

/* ---- writing ---- */

static uint64_t size_on_disk(const struct copying *c, uint64_t size)
{
    return c->key == NULL ? size : backup_cipher_size(size);
}

/* Whoever copies at full speed takes the disk from the node. */
static void moved(struct copying *c, uint64_t size)
{
    c->moved += size;
    progress_show(&c->progress, (size_t)(c->moved >> 20), "");
    uint64_t due_ns = c->began_ns + (uint64_t)((double)c->moved / (double)c->rate * 1e9);
    uint64_t at_ns = now_ns();
    if (due_ns > at_ns) {
        (void)usleep((useconds_t)((due_ns - at_ns) / NS_PER_US));
    }
}

static err write_failed(const char *path, int code, struct errtext *reterr)
{
    enum err_code kind = code == ENOSPC || code == EDQUOT ? ERR_FULL : ERR_IO;
    return err_fail(reterr, kind, "write %s: %s", path, strerror(code));
}

static err file_make(const struct place *p, int *ret, struct errtext *reterr)
{
    *ret = open(p->text, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    return *ret >= 0 ? err_ok() : write_failed(p->text, errno, reterr);
}

/* What a file of that name and size begins with. Negative errno. */
static int head_write(struct copying *c, int fd, const char *name, uint64_t size)
{
    const struct fileops files = fileops_system();
    uint8_t head[CIPHER_HEAD_SIZE];
    c->size = size;
    c->cipher = c->key == NULL ? NULL : cipher_writer(c->key, name, head);
    return c->key == NULL ? 0 : files.pwrite(files.ctx, fd, head, sizeof head, 0);
}

static bool is_zero(const uint8_t *data, size_t size)
{
    return size == 0 || (data[0] == 0 && memcmp(data, data + 1, size - 1) == 0);
}

/* Linux reports a failed write only once, so the sync at the end would succeed after this. */
static int piece_flush(int fd, uint64_t at, size_t size)
{
    const int rc = sync_file_range(fd, (off_t)at, (off_t)size,
                                   SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER);
    return rc == 0 || errno == ENOSYS || errno == EOPNOTSUPP ? 0 : -errno;
}

/* Each piece goes to the disk at once: a long queue of writes would hold up the node's syncs. So
 * would a sync of each, which writes the journal of the file system too. */
static int piece_write(struct copying *c, int fd, const uint8_t *data, size_t size, uint64_t at)
{
    const struct fileops files = fileops_system();
    if (c->cipher != NULL) {
        cipher_encrypt(c->cipher, bytes_of(data, size), at + size == c->size, c->encrypted);
        data = c->encrypted;
        size += CIPHER_EXTRA_SIZE;
        at = backup_cipher_size(at);
    } else if (is_zero(data, size)) {
        return 0; /* stays a hole */
    }
    int rc = files.pwrite(files.ctx, fd, data, size, at);
    c->written += rc == 0 ? size : 0;
    return rc == 0 ? piece_flush(fd, at, size) : rc;
}

static err file_end(struct copying *c, const struct place *p, int fd, int rc,
                    struct errtext *reterr)
{
    const uint64_t size = size_on_disk(c, c->size);
    cipher_free(c->cipher);
    c->cipher = NULL;
    if (rc == 0 && (ftruncate(fd, (off_t)size) != 0 || fdatasync(fd) != 0)) {
        rc = -errno;
    }
    (void)posix_fadvise(fd, 0, 0, POSIX_FADV_DONTNEED); /* the node needs the memory */
    (void)close(fd);
    return rc == 0 ? err_ok() : write_failed(p->text, -rc, reterr);
}

static err bytes_write(struct copying *c, const char *name, struct bytes content, const char *mark,
                       struct errtext *reterr)
{
    struct place p = place_of(c->made, name);
    uint8_t sum[32];
    int fd = -1;
    TRY(file_make(&p, &fd, reterr));
    int rc = head_write(c, fd, name, content.size);
    for (size_t at = 0; at < content.size && rc == 0; at += PIECE_BYTES) {
        size_t size = content.size - at < PIECE_BYTES ? content.size - at : PIECE_BYTES;
        rc = piece_write(c, fd, content.data + at, size, at);
        moved(c, size);
    }
    TRY(file_end(c, &p, fd, rc, reterr));
    sha256(content.data, content.size, sum);
    backup_add(c->made, name, content.size, sum, mark);
    return err_ok();
}

err copying_put(struct copying *c, const char *name, struct bytes content, struct errtext *reterr)
{
    TRY(view_bytes(c, name, content, reterr));
    return bytes_write(c, name, content, "", reterr);
}

/* ---- what an earlier backup has ---- */

/* NULL: it has no such file, or another one. */
static const struct backup_file *same_before(const struct copying *c, const char *name,
                                             uint64_t size, const char *mark)
{
    const struct backup_file *f = c->before == NULL ? NULL : backup_find(c->before, name);
    return f != NULL && f->size == size && strcmp(f->mark, mark) == 0 ? f : NULL;
}

uint64_t copying_cost(const struct copying *c, const struct node_file *f)
{
    return same_before(c, f->name, f->size, f->mark) != NULL ? 0
           : c->key == NULL || f->grows                      ? f->filled
                                                             : f->size;
}

/* False: it is not there, or cannot have a second name (not every file system has them). */
static bool share(struct copying *c, const char *name, uint64_t size, const char *mark)
{
    const struct backup_file *f = same_before(c, name, size, mark);
    struct stat st;
    if (f == NULL) {
        return false;
    }
    struct place from = place_of(c->before, name);
    struct place to = place_of(c->made, name);
    if (stat(from.text, &st) != 0 || (uint64_t)st.st_size != size_on_disk(c, size) ||
        link(from.text, to.text) != 0) {
        return false;
    }
    c->shared += size;
    backup_add(c->made, name, size, f->sha256, mark);
    return true;
}

/* ---- files of the node ---- */

static err segment_copy(struct copying *c, const struct node_file *f, struct errtext *reterr)
{
    SCOPED(buf) content = buf_empty(LOG_SEGMENT_BYTES_MAX);
    err e = node_segment_read(f, &content, reterr);
    e = failed(e) ? e : view_bytes(c, f->name, buf_bytes(&content), reterr);
    if (!failed(e) && !share(c, f->name, content.size, f->mark)) {
        e = bytes_write(c, f->name, buf_bytes(&content), f->mark, reterr);
    }
    return e;
}

/* One pass over a file: hashed, and written to fd unless that is -1. Negative errno; what the file
 * lacks of f->size counts as an end. */
static int pass(struct copying *c, const struct node_file *f, int to, uint8_t sum[32],
                uint32_t *ret_crc)
{
    const struct fileops files = fileops_reading();
    struct sha256 hash;
    uint64_t at = 0;
    uint32_t crc = 0;
    int rc = 0;
    sha256_init(&hash);
    while (at < f->size && rc == 0) {
        uint64_t left = f->size - at;
        size_t want = left < PIECE_BYTES ? (size_t)left : PIECE_BYTES;
        int64_t have = (int64_t)want;
        if (at >= f->filled) {
            memset(c->piece, 0, want);
        } else {
            have = files.pread(files.ctx, f->fd, c->piece, want, at);
        }
        if (have != (int64_t)want) {
            return have < 0 ? (int)have : -ENODATA;
        }
        sha256_add(&hash, c->piece, (size_t)have);
        crc = crc32c(crc, c->piece, (size_t)have);
        rc = to < 0 ? 0 : piece_write(c, to, c->piece, (size_t)have, at);
        at += (uint64_t)have;
        moved(c, (uint64_t)have);
    }
    sha256_end(&hash, sum);
    *ret_crc = crc;
    return rc;
}

err copying_file(struct copying *c, const struct node_file *f, struct errtext *reterr)
{
    uint8_t sum[32];
    uint32_t crc = 0;
    int fd = -1;
    if (f->grows) {
        return segment_copy(c, f, reterr);
    }
    TRY(view_file(c, f->name, f->fd, reterr));
    if (share(c, f->name, f->size, f->mark)) {
        return err_ok();
    }
    struct place p = place_of(c->made, f->name);
    TRY(file_make(&p, &fd, reterr));
    int rc = head_write(c, fd, f->name, f->size);
    if (rc == 0) {
        rc = pass(c, f, fd, sum, &crc);
    }
    TRY(file_end(c, &p, fd, rc, reterr));
    if (f->has_sum && crc != f->sum) {
        return err_fail(reterr, ERR_CORRUPT,
                        "%s of the node's checkpoint is damaged: examine its disk, and take the "
                        "backup from another node",
                        f->name);
    }
    backup_add(c->made, f->name, f->size, sum, f->mark);
    return err_ok();
}

err copying_check(struct copying *c, const struct backup_file *f, struct errtext *reterr)
{
    struct place p = place_of(c->made, f->name);
    struct stat st;
    uint8_t sum[32];
    uint32_t crc = 0;
    int fd = open(p.text, O_RDONLY | O_CLOEXEC);
    if (fd < 0) {
        return errno == ENOENT ? err_fail(reterr, ERR_CORRUPT, "the file %s is missing", f->name)
                               : err_fail(reterr, ERR_IO, "%s: %s", p.text, strerror(errno));
    }
    err e = err_ok();
    const struct node_file file = {.fd = fd, .size = f->size, .filled = f->size};
    if (fstat(fd, &st) != 0 || (uint64_t)st.st_size != f->size) {
        e = err_fail(reterr, ERR_CORRUPT, "the file %s has %lld bytes, not %" PRIu64, f->name,
                     (long long)st.st_size, f->size);
    }
    int rc = failed(e) ? 0 : pass(c, &file, -1, sum, &crc);
    (void)close(fd);
    if (rc != 0) {
        return err_fail(reterr, ERR_IO, "read %s: %s", p.text, strerror(-rc));
    }
    if (!failed(e) && memcmp(sum, f->sha256, sizeof sum) != 0) {
        e = err_fail(reterr, ERR_CORRUPT, "the file %s is not the one that was saved: %s", f->name,
                     "another SHA-256");
    }
    return e;
}
