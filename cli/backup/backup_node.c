#include "cli/backup/backup_node.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

#include "base/limits.h"
#include "base/mem.h"
#include "cli/audit/heads.h"
#include "crypto/snapshot_note.h"
#include "ledger/trust/attestations.h"
#include "server/checkpoint/manifest.h"
#include "server/heads/heads_store.h"
#include "storage/logformat.h"
#include "storage/tree.h"

enum {
    PATH_BYTES = 4096,
    TRIES = 50,         /* a checkpoint comes once in minutes, and opening takes milliseconds */
    PATIENT_TRIES = 30, /* heads are signed once a second, unless too few nodes are up */
    PAUSE_US = 100000,
    ZEROS_MAX = LOG_ENTRY_BYTES_MAX + LOG_GROUP_ALIGN, /* the last group may end in them */
};

struct opening {
    const char *data;
    struct fileops files;
    struct node_files *ret;
    struct errtext *reterr;
    uint64_t index;         /* of the last entry in the checkpoint; 0: there is none */
    uint64_t segment_first; /* the oldest that counts */
    bool patient;           /* waits until the node has signed the checkpoint */
};

/* What is gone was removed by the node meanwhile. */
static err open_failed(const struct opening *o, const char *path, int code)
{
    enum err_code kind = code == ENOENT                     ? ERR_AGAIN
                         : code == EACCES || code == EPERM  ? ERR_DENIED
                         : code == EMFILE || code == ENFILE ? ERR_LIMIT
                                                            : ERR_IO;
    return err_fail(o->reterr, kind, "%s: %s%s", path, strerror(code),
                    kind == ERR_DENIED  ? "; run this as the node's user, or as root"
                    : kind == ERR_LIMIT ? "; allow more open files (ulimit -n, LimitNOFILE=)"
                                        : "");
}

static err file_open(struct opening *o, const char *path, const char *name, struct node_file **ret)
{
    struct node_files *n = o->ret;
    int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOATIME);
    if (fd < 0 && errno == EPERM) {
        fd = open(path, O_RDONLY | O_CLOEXEC); /* O_NOATIME is for the owner */
    }
    if (fd < 0) {
        return open_failed(o, path, errno);
    }
    if (n->count == n->room) {
        n->room = n->room == 0 ? 64 : 2 * n->room;
        n->files = mem_resize(n->files, n->room, sizeof *n->files);
    }
    struct node_file *f = &n->files[n->count++];
    *f = (struct node_file){.fd = fd};
    snprintf(f->name, sizeof f->name, "%s", name);
    int64_t size = o->files.size(o->files.ctx, fd);
    f->size = f->filled = size < 0 ? 0 : (uint64_t)size;
    *ret = f;
    return size < 0 ? open_failed(o, path, (int)-size) : err_ok();
}

/* A small file into ret; one that is missing leaves it empty. */
static err small_read(struct opening *o, const char *name, size_t most, struct buf *ret)
{
    char path[PATH_BYTES];
    snprintf(path, sizeof path, "%s/%s", o->data, name);
    if (access(path, R_OK) != 0 && errno != ENOENT) {
        return open_failed(o, path, errno);
    }
    err e = tree_read(&o->files, path, most, ret, o->reterr);
    return err_is(e, ERR_NOT_FOUND) ? err_ok() : e;
}

/* ---- the checkpoint ---- */

static err snapshot_read(struct opening *o)
{
    struct log_snapshot s = {.segment_first = 1};
    TRY(small_read(o, "log/snapshot", o->ret->snapshot.size_max, &o->ret->snapshot));
    if (o->ret->snapshot.size > 0 &&
        failed(log_snapshot_decode(buf_bytes(&o->ret->snapshot), &s))) {
        return err_fail(o->reterr, ERR_CORRUPT, "%s/log/snapshot: damaged, or a newer format",
                        o->data);
    }
    o->index = s.index;
    o->segment_first = s.segment_first;
    return err_ok();
}

static err state_files_open(struct opening *o, const struct manifest *m)
{
    for (uint32_t i = 0; i < m->file_count; i++) {
        const struct manifest_file *told = &m->files[i];
        char path[PATH_BYTES];
        char name[96];
        struct node_file *f = NULL;
        snprintf(name, sizeof name, "state/%s", told->name);
        snprintf(path, sizeof path, "%s/checkpoints/%016" PRIx64 "/%s", o->data, o->index, name);
        TRY(file_open(o, path, name, &f));
        if (f->size != told->size) {
            return err_fail(o->reterr, ERR_CORRUPT, "%s: has not the size that its manifest says",
                            path);
        }
        f->has_sum = true;
        f->sum = told->sum;
        snprintf(f->mark, sizeof f->mark, "crc32c-%08" PRIx32, told->sum);
    }
    return err_ok();
}

static err checkpoint_files_open(struct opening *o)
{
    char name[64];
    struct manifest *m = NULL;
    if (o->index == 0) {
        return err_ok();
    }
    snprintf(name, sizeof name, "checkpoints/%016" PRIx64 "/manifest", o->index);
    TRY(small_read(o, name, MANIFEST_BYTES_MAX, &o->ret->checkpoint));
    if (o->ret->checkpoint.size == 0) {
        return err_fail(o->reterr, ERR_AGAIN, "%s/%s is not there", o->data, name);
    }
    char note[64];
    snprintf(note, sizeof note, "checkpoints/%016" PRIx64 "/" SNAPSHOT_NOTE_FILE, o->index);
    TRY(small_read(o, note, NOTE_BYTES_MAX, &o->ret->signatures));
    err e = manifest_decode(buf_bytes(&o->ret->checkpoint), &m, o->reterr);
    if (failed(e)) {
        return err_wrapf(o->reterr, e, "%s/%s", o->data, name);
    }
    o->ret->height = m->id.height;
    o->ret->position = m->id.position;
    e = state_files_open(o, m);
    manifest_free(m);
    return e;
}

/* ---- the log ---- */

static err segment_open(struct opening *o, uint64_t number, bool last)
{
    char path[PATH_BYTES];
    char name[64];
    uint8_t head[LOG_SEGMENT_HEAD_BYTES];
    struct log_segment s;
    struct node_file *f = NULL;
    snprintf(name, sizeof name, "log/segment-%016" PRIx64, number);
    snprintf(path, sizeof path, "%s/%s", o->data, name);
    TRY(file_open(o, path, name, &f));
    int64_t end = o->files.data_end(o->files.ctx, f->fd);
    int64_t have = o->files.pread(o->files.ctx, f->fd, head, sizeof head, 0);
    if (have < 0 || end < 0) {
        return open_failed(o, path, (int)-(have < 0 ? have : end));
    }
    f->filled = (uint64_t)end;
    if (failed(log_segment_decode(bytes_of(head, (size_t)have), &s)) || s.number != number) {
        return err_fail(o->reterr, ERR_CORRUPT, "%s: damaged at offset 0", path);
    }
    f->grows = last;
    /* A repaired segment keeps its salt, but starts at a later group (storage/logrepair.h). */
    snprintf(f->mark, sizeof f->mark, "salt-%016" PRIx64, s.salt + s.group_first);
    return err_ok();
}

/* A segment that `term` does not know yet is left out: nothing in it is older than `term`. */
static err log_open(struct opening *o)
{
    struct log_root root;
    struct buf *term = &o->ret->term;
    TRY(small_read(o, "log/term", LOG_ROOT_FILE_BYTES, term));
    if (term->size == 0) {
        return err_fail(o->reterr, ERR_NOT_FOUND, "%s: no data directory of a node: it has no log",
                        o->data);
    }
    if (failed(log_root_decode(buf_bytes(term), &root))) {
        return err_fail(o->reterr, ERR_AGAIN, "%s/log/term: damaged, or a newer format", o->data);
    }
    for (uint64_t i = o->segment_first; i <= root.segment_last; i++) {
        TRY(segment_open(o, i, i == root.segment_last));
    }
    return err_ok();
}

err node_segment_read(const struct node_file *f, struct buf *ret, struct errtext *reterr)
{
    const struct fileops files = fileops_reading();
    struct log_segment head;
    buf_clear(ret);
    /* Not beyond what was written: what is read there would count as written from then on. */
    int64_t end = files.data_end(files.ctx, f->fd);
    uint64_t want = end < 0 ? 0 : (uint64_t)end + ZEROS_MAX;
    if (want >= f->size) {
        want = f->size;
    }
    uint8_t *room = want <= LOG_SEGMENT_BYTES_MAX ? buf_room(ret, (size_t)want) : NULL;
    if (end <= 0 || room == NULL) {
        return err_fail(reterr, ERR_IO, "%s of the node cannot be read", f->name);
    }
    memset(room, 0, (size_t)want);
    int64_t have = files.pread(files.ctx, f->fd, room, (size_t)end, 0);
    if (have < LOG_SEGMENT_HEAD_BYTES ||
        failed(log_segment_decode(bytes_of(room, LOG_SEGMENT_HEAD_BYTES), &head))) {
        return err_fail(reterr, ERR_IO, "%s of the node cannot be read", f->name);
    }
    buf_added(ret, (size_t)want);
    /* While it was read the node went on: the end of one group may be missing and a later one be
     * there. All that was whole when the reading began is. */
    uint32_t seed = log_seed(head.salt);
    uint64_t number = head.group_first;
    struct log_group g;
    size_t at = LOG_SEGMENT_HEAD_BYTES;
    while (log_group_decode(buf_bytes(ret), at, seed, &g) && g.number == number) {
        at += g.size;
        number++;
    }
    ret->size = at;
    return err_ok();
}

/* ---- the access log ---- */

err node_access_log_list(const char *data, struct tree_names *ret, struct errtext *reterr)
{
    const struct fileops files = fileops_reading();
    char path[PATH_BYTES];
    size_t count = 0;
    snprintf(path, sizeof path, "%s/" BACKUP_ACCESS_LOG, data);
    const err e = tree_list(&files, path, ret, reterr);
    for (size_t i = 0; i < ret->count; i++) {
        const char *name = ret->list[i].text;
        if (strspn(name, "0123456789") == strlen(name)) {
            ret->list[count++] = ret->list[i];
        }
    }
    ret->count = count;
    return err_is(e, ERR_NOT_FOUND) ? err_ok() : e;
}

static err access_log_open(struct opening *o)
{
    struct tree_names names = {0};
    err e = node_access_log_list(o->data, &names, o->reterr);
    for (size_t i = 0; i < names.count && !failed(e); i++) {
        char path[PATH_BYTES];
        char name[96];
        struct node_file *f = NULL;
        snprintf(name, sizeof name, BACKUP_ACCESS_LOG "/%s", names.list[i].text);
        snprintf(path, sizeof path, "%s/%s", o->data, name);
        e = file_open(o, path, name, &f);
        if (!failed(e)) {
            snprintf(f->mark, sizeof f->mark, "append-only"); /* name and size identify it */
        }
    }
    tree_names_done(&names);
    return e;
}

/* ---- all ---- */

static void files_init(struct node_files *n)
{
    *n = (struct node_files){0};
    buf_init(&n->checkpoint, MANIFEST_BYTES_MAX);
    buf_init(&n->signatures, NOTE_BYTES_MAX);
    buf_init(&n->term, LOG_ROOT_FILE_BYTES);
    buf_init(&n->snapshot, LOG_SNAPSHOT_HEAD_BYTES + LOG_MANIFEST_BYTES_MAX + 4);
    buf_init(&n->attestations, ATTESTATIONS_BYTES_MAX);
    buf_init(&n->marked, HEADS_MARK_BYTES_MAX);
}

void node_files_close(struct node_files *n)
{
    for (size_t i = 0; i < n->count; i++) {
        (void)close(n->files[i].fd);
    }
    free(n->files);
    buf_done(&n->checkpoint);
    buf_done(&n->signatures);
    buf_done(&n->term);
    buf_done(&n->snapshot);
    buf_done(&n->attestations);
    buf_done(&n->marked);
    *n = (struct node_files){0};
}

/* The head that the node itself has signed last. */
static err mark_read(struct opening *o)
{
    struct buf *marked = &o->ret->marked;
    struct bytes note;
    TRY(small_read(o, ATTESTATIONS_FILE, ATTESTATIONS_BYTES_MAX, &o->ret->attestations));
    TRY(small_read(o, "signed", HEADS_MARK_BYTES_MAX, marked));
    if (marked->size > 0) {
        TRY(heads_mark_decode(buf_bytes(marked), &note, o->reterr));
        if (!head_size(note, &o->ret->marked_size)) {
            o->ret->marked_size = 0;
        }
    }
    return o->patient && o->ret->marked_size < o->ret->position
               ? err_fail(o->reterr, ERR_AGAIN, "%s: its checkpoint is not signed yet", o->data)
               : err_ok();
}

static err open_once(struct opening *o)
{
    struct buf again;
    TRY(snapshot_read(o));
    TRY(checkpoint_files_open(o));
    TRY(mark_read(o));
    TRY(log_open(o));
    TRY(access_log_open(o));
    buf_init(&again, o->ret->snapshot.size_max);
    err e = small_read(o, "log/snapshot", again.size_max, &again);
    if (!failed(e) && !bytes_equal(buf_bytes(&again), buf_bytes(&o->ret->snapshot))) {
        e = err_fail(o->reterr, ERR_AGAIN, "%s: the node cuts its log", o->data);
    }
    buf_done(&again);
    return e;
}

/* Each table file and segment is one; the hard limit is what this process may have. */
static void allow_files(void)
{
    struct rlimit limit;
    if (getrlimit(RLIMIT_NOFILE, &limit) == 0) {
        limit.rlim_cur = limit.rlim_max;
        (void)setrlimit(RLIMIT_NOFILE, &limit);
    }
}

err node_files_open(const char *data, struct node_files *ret, struct errtext *reterr)
{
    err e = err_ok();
    allow_files();
    *ret = (struct node_files){0};
    for (int i = 0; i < TRIES; i++) {
        struct opening o = {.data = data,
                            .files = fileops_reading(),
                            .ret = ret,
                            .reterr = reterr,
                            .patient = i < PATIENT_TRIES};
        node_files_close(ret);
        files_init(ret);
        e = open_once(&o);
        if (!err_is(e, ERR_AGAIN)) {
            return e;
        }
        (void)usleep(PAUSE_US);
    }
    return e;
}
